package sampo.util;

import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.slf4j.LoggerFactory;

/// Lets reflection list the methods of the client although Pekko is missing.
///
/// Some methods of `SampoClient` and `KeySpace` have types of Pekko, and released programs link
/// against them. The JVM loads the types of all methods of a class when Spring or Mockito asks for
/// any of them. The starter for Spring Boot provides this service; without it, nothing happens.
public interface AbsentPekko {

  /// Makes the missing types loadable. A second call has no effect.
  void supplyTypes();

  /// Runs the services on the class path. The client needs none, so it works on if one cannot be
  /// loaded, as that of the starter cannot without Spring.
  static void permitReflection() {
    try {
      ServiceLoader.load(AbsentPekko.class, AbsentPekko.class.getClassLoader())
          .forEach(AbsentPekko::supplyTypes);
    } catch (ServiceConfigurationError | LinkageError unusable) {
      LoggerFactory.getLogger(AbsentPekko.class).debug("no types of Pekko are supplied", unusable);
    }
  }
}
