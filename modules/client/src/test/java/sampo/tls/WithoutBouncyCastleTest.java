package sampo.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.client.transport.PeerSecret;

/// The TLS of a client with the libraries of `sampo-grpc`, in a class loader of its own.
final class WithoutBouncyCastleTest {

  private static final String REMEDY = "add the dependency org.bouncycastle:bcpkix-jdk18on";

  @AutoClose private final URLClassLoader loader = new Light();
  private final TestCa ca = new TestCa("ca");
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "RSA,2048,key",
    "RSA,2048,key8",
    "EC,256,key",
    "EC,521,key",
    "EC,384,key8",
    "Ed25519,255,key"
  })
  void theUsualKeysAreRead(String algorithm, int bits, String format) throws Throwable {
    var issued = ca.issue("me", algorithm, bits, Duration.ofHours(1)).write(folder, "me");
    var chain = file("\uFEFF" + (issued.certificatePem() + ca.pem()).replace("\n", "\r\n"));

    var context = context(null, chain, folder.resolve("me-" + format + ".pem"));

    var keys = (X509ExtendedKeyManager) ((List<?>) get(context, "keys")).getFirst();
    var kinds = new String[] {issued.pair().getPublic().getAlgorithm()};
    String alias = keys.chooseEngineClientAlias(kinds, null, null);
    var presented = keys.getCertificateChain(alias);
    assertThat(presented).hasSize(2);
    assertThat(new Credentials(List.of(presented), keys.getPrivateKey(alias)).match()).isTrue();
  }

  @Test
  void aBundleVouchesOnlyWithItsValidCas() throws Throwable {
    var valid = TestChain.root("valid", "");
    var expired = TestChain.root("expired", "expired");
    var trust = trusting(expired, TestChain.root("unused", "+dns:a.test"), valid);

    trust.checkServerTrusted(valid.issue("middle", "ca").issue("a", "").presented(), "UNKNOWN");

    var outdated = expired.issue("a", "").presented();
    assertThatThrownBy(() -> trust.checkServerTrusted(outdated, "UNKNOWN"))
        .hasMessageContaining("its CA CN=expired is valid only");
    var foreign = TestChain.root("valid", "").issue("a", "").presented();
    assertThatThrownBy(() -> trust.checkServerTrusted(foreign, "UNKNOWN"))
        .isInstanceOf(CertificateException.class);
  }

  @ParameterizedTest
  @CsvSource({"+dns:a.test,'',root", "'',+dns:a.test,middle"})
  void nameConstraintsAreNotSkippedButNameTheDependency(String ofRoot, String ofMiddle, String name)
      throws Throwable {
    var root = TestChain.root("root", ofRoot);
    var trust = trusting(root);
    X509Certificate[] chain =
        root.issue("middle", "ca " + ofMiddle).issue("b", "dns:b.test").presented();

    assertThatThrownBy(() -> trust.checkServerTrusted(chain, "UNKNOWN"))
        .isInstanceOf(CertificateException.class)
        .hasMessageContainingAll("CN=" + name, REMEDY);
  }

  /// Not one without a subject: another test may have taught the whole JVM to parse that.
  @Test
  void aCertificateThatTheJdkRejectsNamesTheDependency() {
    var trusted = file("-----BEGIN CERTIFICATE-----\nMAMCAQA=\n-----END CERTIFICATE-----\n");

    assertThatThrownBy(() -> context(trusted, null, null))
        .hasMessageContainingAll(trusted.toString(), REMEDY);
  }

  @Test
  void aPeerSecretNamesTheDependency() throws Exception {
    var secret = file("c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0\n");
    var config = ConfigFactory.parseMap(Map.of(PeerSecret.FILE, secret.toString()));
    var open = loader.loadClass(PeerSecret.class.getName()).getMethod("open", Config.class);

    assertThatThrownBy(() -> open.invoke(null, config))
        .cause()
        .hasMessageContainingAll(secret.toString(), REMEDY);
  }

  private X509TrustManager trusting(TestChain... roots) throws Throwable {
    var bundle = new StringBuilder();
    for (var root : roots) {
      bundle.append(TestCa.pem(root.first()));
    }
    return (X509TrustManager) get(context(file(bundle.toString()), null, null), "trust");
  }

  private Path file(String text) {
    TestCa.write(folder.resolve("file.pem"), text);
    return folder.resolve("file.pem");
  }

  private Object context(Path trusted, Path certificate, Path key) throws Throwable {
    try {
      return loader
          .loadClass(ClientContext.class.getName())
          .getMethod("of", Path.class, Path.class, Path.class, boolean.class)
          .invoke(null, trusted, certificate, key, false);
    } catch (InvocationTargetException failed) {
      throw failed.getCause();
    }
  }

  private static Object get(Object record, String component) throws Exception {
    return record.getClass().getMethod(component).invoke(record);
  }

  /// Loads the classes of the client again, and hides Bouncy Castle from them.
  private static final class Light extends URLClassLoader {

    Light() {
      super(new URL[] {Pem.class.getProtectionDomain().getCodeSource().getLocation()});
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (name.startsWith("org.bouncycastle.")) {
        throw new ClassNotFoundException(name);
      }
      if (!name.startsWith("sampo.")) {
        return Pem.class.getClassLoader().loadClass(name);
      }
      var loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }
  }
}
