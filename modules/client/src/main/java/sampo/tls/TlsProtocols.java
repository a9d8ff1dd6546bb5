package sampo.tls;

import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// The allowed TLS versions and cipher suites.
///
/// @param versions from old to new
/// @param cipherSuites IANA names of the suites for TLS 1.2; empty for the JVM's defaults. The
///   suites of TLS 1.3 are always allowed, as in Go.
public record TlsProtocols(List<Version> versions, List<String> cipherSuites) {

  /// A TLS version.
  public enum Version {
    V1_2("TLS1.2", "TLSv1.2"),
    V1_3("TLS1.3", "TLSv1.3");

    private final String flag;
    private final String platformName;

    Version(String flag, String platformName) {
      this.flag = flag;
      this.platformName = platformName;
    }

    /// Its name in `--tls-min-version`.
    public String flag() {
      return flag;
    }

    static Version of(String flag) {
      return Arrays.stream(values())
          .filter(version -> version.flag.equals(flag))
          .findFirst()
          .orElseThrow(
              () -> new InvalidTls("the TLS version is TLS1.2 or TLS1.3, not \"" + flag + "\""));
    }
  }

  /// Go's names of these suites lack the suffix `_SHA256`.
  private static final Set<String> WITHOUT_HASH =
      Set.of("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305");

  private static final List<String> SUITES_OF_1_3 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /// TLS 1.2 and 1.3 with the JVM's default cipher suites.
  public static TlsProtocols defaults() {
    return new TlsProtocols(List.of(Version.values()), List.of());
  }

  /// Parses the flags `--tls-min-version`, `--tls-max-version` and `--cipher-suites`.
  ///
  /// @param min empty for the oldest version
  /// @param max empty for the newest version
  /// @throws InvalidTls if a name is unknown, or the flags contradict each other
  public static TlsProtocols parse(String min, String max, List<String> cipherSuites) {
    var oldest = min.isEmpty() ? Version.V1_2 : Version.of(min);
    var newest = max.isEmpty() ? Version.V1_3 : Version.of(max);
    if (oldest.compareTo(newest) > 0) {
      throw new InvalidTls("--tls-min-version %s is above %s".formatted(min, max));
    }
    if (oldest == Version.V1_3 && !cipherSuites.isEmpty()) {
      throw new InvalidTls("--cipher-suites has no effect if only TLS1.3 is allowed");
    }
    var versions =
        Arrays.stream(Version.values())
            .filter(v -> v.compareTo(oldest) >= 0 && v.compareTo(newest) <= 0)
            .toList();
    return new TlsProtocols(versions, cipherSuites.stream().map(TlsProtocols::suite).toList());
  }

  private static String suite(String name) {
    var registered = WITHOUT_HASH.contains(name) ? name + "_SHA256" : name;
    if (!supported().contains(registered)) {
      throw new InvalidTls("unknown TLS cipher suite \"" + name + "\"");
    }
    return registered;
  }

  private static List<String> supported() {
    return List.of(defaultContext().getDefaultSSLParameters().getCipherSuites());
  }

  private static SSLContext defaultContext() {
    try {
      return SSLContext.getDefault();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has TLS", e);
    }
  }

  void apply(SSLParameters parameters) {
    parameters.setProtocols(
        versions.stream().map(version -> version.platformName).toArray(String[]::new));
    var suites = suites();
    if (suites != null) {
      parameters.setCipherSuites(suites);
    }
    parameters.setUseCipherSuitesOrder(true);
  }

  private String @Nullable [] suites() {
    if (cipherSuites.isEmpty()) {
      return null;
    }
    return Stream.concat(SUITES_OF_1_3.stream(), cipherSuites.stream()).toArray(String[]::new);
  }
}
