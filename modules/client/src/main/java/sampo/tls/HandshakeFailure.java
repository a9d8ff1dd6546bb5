package sampo.tls;

import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// Why a TLS handshake has failed. The JDK has no types for alerts and for a wrong host name, and
/// this is the only class that reads its texts. An unknown text gives the more general constant.
public enum HandshakeFailure {
  /// The other side has responded without TLS.
  PLAINTEXT,

  /// Its certificate has expired, or is not valid yet.
  EXPIRED_CERTIFICATE,

  /// No trusted CA has signed its certificate.
  UNKNOWN_CA,

  /// Its certificate is for another host name or IP address.
  WRONG_NAME,

  /// Its certificate is rejected for another reason.
  INVALID_CERTIFICATE,

  NO_COMMON_VERSION,

  /// It does not speak the application protocol, such as HTTP/2.
  NO_COMMON_PROTOCOL,

  /// It has sent another alert, mostly because of this side's certificate.
  REJECTED,

  /// For example a closed connection.
  OTHER;

  private static final Pattern NAME_MISMATCH =
      Pattern.compile("(?i)subject alternative|no name matching");

  /// @param failure is examined with all its causes
  public static HandshakeFailure of(Throwable failure) {
    var causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    var text = String.valueOf(causes.get(causes.size() - 1).getMessage());
    if (causes.stream().anyMatch(HandshakeFailure::isPlaintext)) {
      return PLAINTEXT;
    }
    if (has(causes, CertificateException.class)) {
      return ofCertificate(causes, text);
    }
    // The names of alerts are those of RFC 8446.
    if (text.contains("protocol_version")) {
      return NO_COMMON_VERSION;
    }
    if (causes.stream().noneMatch(HandshakeFailure::isAlert)) {
      return OTHER;
    }
    return text.contains("no_application_protocol") ? NO_COMMON_PROTOCOL : REJECTED;
  }

  /// Whether the other side has ended the handshake with an alert, so that it speaks TLS.
  public static boolean isAlert(Throwable failure) {
    return failure instanceof SSLException
        && String.valueOf(failure.getMessage()).contains("Received fatal alert");
  }

  /// Whether the connection has ended before either side could reject the other. That happens when
  /// a process stops, and when a program looks whether a port is open. Netty reports a failed write
  /// as an `SSLException` around the error of the socket.
  public static boolean isBrokenConnection(Throwable failure) {
    var cause = failure instanceof SSLException ? failure.getCause() : failure;
    return cause instanceof IOException && !(cause instanceof SSLException) && !isOfEngine(failure);
  }

  /// The JDK's engine also puts an `IOException` into an `SSLException`, if it cannot decode a key.
  /// The types are those of a failed write, so only the class that has thrown tells them apart.
  private static boolean isOfEngine(Throwable failure) {
    return Stream.of(failure.getStackTrace())
        .limit(1)
        .anyMatch(frame -> frame.getClassName().startsWith("sun.security.ssl."));
  }

  /// Netty's exception is known by its name, because an application may have a shaded copy.
  private static boolean isPlaintext(Throwable cause) {
    return cause.getClass().getSimpleName().equals("NotSslRecordException")
        || String.valueOf(cause.getMessage()).contains("plaintext connection");
  }

  private static HandshakeFailure ofCertificate(List<Throwable> causes, String text) {
    if (has(causes, CertificateExpiredException.class)
        || has(causes, CertificateNotYetValidException.class)) {
      return EXPIRED_CERTIFICATE;
    }
    if (causes.stream().anyMatch(HandshakeFailure::isUnknownCa)) {
      return UNKNOWN_CA;
    }
    return NAME_MISMATCH.matcher(text).find() ? WRONG_NAME : INVALID_CERTIFICATE;
  }

  /// A signature is invalid if a trusted CA has only the name of the issuer.
  private static boolean isUnknownCa(Throwable cause) {
    return cause instanceof CertPathBuilderException
        || (cause instanceof CertPathValidatorException invalid
            && (invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                || invalid.getReason()
                    == CertPathValidatorException.BasicReason.INVALID_SIGNATURE));
  }

  private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
    return causes.stream().anyMatch(type::isInstance);
  }
}
