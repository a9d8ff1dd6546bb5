package sampo.tls;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/// Tries files that are not written yet, with the code of a member and of a client. All of it
/// happens in memory.
public final class TlsTrial {

  private static final int BUFFER_BYTES = 1 << 17;
  private static final int MAX_ROUNDS = 50;

  private final TlsSettings settings;
  private final Contexts member;
  private final Contexts client;

  /// @param settings those of a member for its clients
  /// @param contents of all files that `member` and `client` name
  /// @throws InvalidTls if the files cannot be used
  public TlsTrial(
      TlsSettings settings,
      CertificateSource.Files member,
      CertificateSource.Files client,
      Map<Path, byte[]> contents) {
    var read = new Contexts.FileContents(contents);
    var names = new AllowedNames(settings.allowedNames(), settings.allowedHosts());
    this.settings = settings;
    this.member = Contexts.of(member, read, names, false);
    this.client = Contexts.of(client, read, new AllowedNames(List.of(), List.of()), false);
  }

  /// Whether a trial would find all files of a side.
  public static boolean hasAll(CertificateSource.Files side, Map<Path, byte[]> contents) {
    return side.all().allMatch(contents::containsKey);
  }

  /// @throws InvalidTls if a new member would not start with this peer secret
  public static void requireSecret(Path file, byte[] content) {
    var unused = SharedSecret.contexts(file, content, SecretsInUse.none());
  }

  /// Connects the client to the member.
  ///
  /// @param host the name or the address that the client has for it
  /// @param version the only one that the client offers
  /// @throws SSLException if either side rejects the other
  public void handshake(String host, TlsProtocols.Version version) throws SSLException {
    var server = member.server().createSSLEngine();
    server.setUseClientMode(false);
    var accepted = server.getSSLParameters();
    settings.protocols().apply(accepted);
    accepted.setNeedClientAuth(settings.requiresClientCertificate());
    server.setSSLParameters(accepted);

    var caller = client.client().createSSLEngine(host, -1);
    caller.setUseClientMode(true);
    var offered = caller.getSSLParameters();
    new TlsProtocols(List.of(version), List.of()).apply(offered);
    offered.setEndpointIdentificationAlgorithm("HTTPS");
    caller.setSSLParameters(offered);

    var toServer = ByteBuffer.allocate(BUFFER_BYTES);
    var toCaller = ByteBuffer.allocate(BUFFER_BYTES);
    caller.beginHandshake();
    server.beginHandshake();
    for (int round = 0; round < MAX_ROUNDS; round++) {
      boolean isCallerDone = advance(caller, toCaller, toServer);
      if (advance(server, toServer, toCaller) && isCallerDone) {
        return;
      }
    }
    throw new SSLHandshakeException("the handshake does not end");
  }

  /// Runs an engine until it needs bytes that have not come yet.
  ///
  /// @return whether its handshake is complete
  private static boolean advance(SSLEngine engine, ByteBuffer in, ByteBuffer out)
      throws SSLException {
    for (int step = 0; step < MAX_ROUNDS; step++) {
      var status = engine.getHandshakeStatus();
      if (status == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      } else if (status == HandshakeStatus.NEED_WRAP) {
        engine.wrap(ByteBuffer.allocate(0), out);
      } else if (status == HandshakeStatus.NEED_UNWRAP && in.position() > 0) {
        engine.unwrap(in.flip(), ByteBuffer.allocate(BUFFER_BYTES));
        in.compact();
      } else {
        return status == HandshakeStatus.NOT_HANDSHAKING;
      }
    }
    return false;
  }
}
