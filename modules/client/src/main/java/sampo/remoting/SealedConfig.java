package sampo.remoting;

import com.typesafe.config.Config;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.ReflectiveDynamicAccess;
import org.jspecify.annotations.Nullable;

/// Gives an actor system exactly the configuration of a member or a client.
///
/// Pekko fills the gaps of a configuration with the system properties and each `reference.conf`,
/// and rejects one whose types differ from theirs. So `-Dpekko.cluster.seed-nodes.0` of an
/// application, which is an object, would keep both from starting. Pekko has no option for that,
/// hence this view, which takes no fallback and passes that check.
public final class SealedConfig implements InvocationHandler {

  private final Config config;

  private SealedConfig(Config config) {
    this.config = config;
  }

  /// The setup of an actor system with Sampo's class loader. The settings name Sampo's classes,
  /// which the context class loader of an application may lack.
  ///
  /// @param whole a resolved configuration that has Pekko's defaults
  public static BootstrapSetup bootstrap(Config whole) {
    return BootstrapSetup.create(of(whole)).withClassloader(SealedConfig.class.getClassLoader());
  }

  /// @param whole as for [#bootstrap]
  public static Config of(Config whole) {
    var loader = SealedConfig.class.getClassLoader();
    // If Pekko had to add its logger, it would go on with a copy of the view.
    var config =
        ActorSystem.Settings$.MODULE$.amendSlf4jConfig(whole, new ReflectiveDynamicAccess(loader));
    var type = config.getClass();
    return (Config)
        Proxy.newProxyInstance(
            type.getClassLoader(), type.getInterfaces(), new SealedConfig(config));
  }

  @Override
  public @Nullable Object invoke(Object view, Method method, Object @Nullable [] arguments)
      throws Throwable {
    try {
      return switch (method.getName()) {
        case "withFallback" -> view;
        case "checkValid" -> null;
        // The library asks for it, by an interface that is not public, if the view is a fallback.
        case "toFallbackValue" -> config.root();
        default -> method.invoke(config, arguments);
      };
    } catch (InvocationTargetException failed) {
      throw failed.getTargetException();
    }
  }
}
