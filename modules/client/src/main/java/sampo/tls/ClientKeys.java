package sampo.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// Presents the certificate that a client has at the time of each handshake.
///
/// A handshake chooses an alias, and then asks for its key and its chain, all on one thread. These
/// must belong together, even if the files change in between.
final class ClientKeys extends X509ExtendedKeyManager {

  private final Supplier<X509ExtendedKeyManager> current;

  @SuppressWarnings("ThreadLocalUsage") // each client has its own certificate
  private final ThreadLocal<X509ExtendedKeyManager> chosen;

  ClientKeys(Supplier<X509ExtendedKeyManager> current) {
    this.current = current;
    this.chosen = ThreadLocal.withInitial(current);
  }

  private X509ExtendedKeyManager choose() {
    var keys = current.get();
    chosen.set(keys);
    return keys;
  }

  @Override
  public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return choose().chooseClientAlias(types, issuers, socket);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] types, Principal[] issuers, SSLEngine engine) {
    return choose().chooseEngineClientAlias(types, issuers, engine);
  }

  @Override
  public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
    return choose().getClientAliases(type, issuers);
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    return chosen.get().getCertificateChain(alias);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    return chosen.get().getPrivateKey(alias);
  }

  @Override
  public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
    return null;
  }

  @Override
  public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return null;
  }
}
