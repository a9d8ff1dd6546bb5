package sampo.node.components;

import com.typesafe.config.Config;
import java.io.IOException;
import java.net.URL;
import java.security.CodeSource;
import java.util.Collections;
import java.util.Enumeration;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;

/// The class loader of an actor system that must start fast. It shows the manifests of Pekko's jars
/// only.
///
/// Pekko reads all manifests of the class path at each start of an actor system, to warn of modules
/// of Pekko that have different versions. Those of signed jars are long, so that this would take a
/// fifth of the start of a member inside an application.
public final class PekkoManifests extends ClassLoader {

  private static final String MANIFEST = "META-INF/MANIFEST.MF";

  PekkoManifests() {
    super(PekkoManifests.class.getClassLoader());
  }

  /// The setup of an actor system with this class loader. The program in one jar has one short
  /// manifest, and starts faster without it: the configuration is parsed again for each loader.
  public static BootstrapSetup setup(Config config) {
    var setup = BootstrapSetup.create(config);
    return isInOneJar() ? setup : setup.withClassloader(new PekkoManifests());
  }

  private static boolean isInOneJar() {
    return location(ActorSystem.class).equals(location(PekkoManifests.class));
  }

  /// The jar or folder of a class; empty if its class loader does not tell.
  private static String location(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    return source == null ? "" : String.valueOf(source.getLocation());
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    var all = super.getResources(name);
    return name.equals(MANIFEST)
        ? Collections.enumeration(
            Collections.list(all).stream()
                .filter(manifest -> manifest.getPath().contains("pekko"))
                .toList())
        : all;
  }
}
