package sampo.storage;

/// An option that a library takes only from a system property, once. The property is set just for
/// that moment, because the JVM may be an application's.
final class LibraryOption {

  private LibraryOption() {}

  /// @param initialization makes the library read the property
  static void give(String property, String value, Runnable initialization) {
    String before = System.setProperty(property, value);
    try {
      initialization.run();
    } finally {
      if (before == null) {
        System.clearProperty(property);
      } else {
        System.setProperty(property, before);
      }
    }
  }
}
