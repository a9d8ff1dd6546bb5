package sampo.util;

import java.util.ServiceLoader;

/// Lets reflection list the methods of the client although Pekko is missing.
///
/// Some methods of `SampoClient` and `KeySpace` have types of Pekko, and released programs link
/// against them. The JVM loads the types of all methods of a class when Spring or Mockito asks for
/// any of them. The starter for Spring Boot provides this service; without it, nothing happens.
public interface AbsentPekko {

  /// Makes the missing types loadable. A second call has no effect.
  void supplyTypes();

  /// Runs the services on the class path.
  static void permitReflection() {
    ServiceLoader.load(AbsentPekko.class, AbsentPekko.class.getClassLoader())
        .forEach(AbsentPekko::supplyTypes);
  }
}
