package sampo.tls;

/// Whether the application has Bouncy Castle, which `sampo-grpc` leaves out. A client needs it only
/// for a [SharedSecret], an [AdaptedCertificate] and [NameRules], and asks before it uses these.
final class BouncyCastle {

  /// The end of a sentence about something that needs the library.
  static final String NEEDED =
      "needs Bouncy Castle: add the dependency org.bouncycastle:bcpkix-jdk18on (on the module"
          + " path also `requires org.bouncycastle.pkix`)";

  private BouncyCastle() {}

  static boolean isMissing() {
    try {
      Class.forName(
          "org.bouncycastle.cert.X509CertificateHolder",
          false,
          BouncyCastle.class.getClassLoader());
      return false;
    } catch (ClassNotFoundException | LinkageError missing) {
      return true;
    }
  }
}
