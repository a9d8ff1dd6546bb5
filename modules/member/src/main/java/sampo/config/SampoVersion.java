package sampo.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Properties;

/// The version of Sampo itself. [sampo.etcd.EtcdVersion] has the version of etcd that it behaves
/// as.
///
/// Maven writes it into a resource. The manifest would be wrong in an application's fat jar, where
/// it has the version of the application.
public final class SampoVersion {

  /// Such as `0.4.0` or `0.4.0-SNAPSHOT`; `unknown` if repackaging has dropped the resource.
  public static final String CURRENT = read();

  private SampoVersion() {}

  private static String read() {
    var properties = new Properties();
    try (var resource = SampoVersion.class.getResourceAsStream("/sampo/version.properties")) {
      if (resource != null) {
        properties.load(resource);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return properties.getProperty("version", "unknown");
  }
}
