package sampo.junit;

import java.net.URI;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The one member for all classes of a JVM that have [SharedSampo].
///
/// ```java
/// @DynamicPropertySource
/// static void sampo(DynamicPropertyRegistry properties) {
///   properties.add("sampo.endpoints", SharedMember::url);
/// }
/// ```
///
/// It starts with its first use and ends with the JVM. It runs in a child process on every version
/// of Java, so that it still serves while shutdown hooks close the application, and so that its
/// data is deleted even if the JVM is killed.
public final class SharedMember {

  private static final AtomicReference<@Nullable TestMember> MEMBER = new AtomicReference<>();

  private SharedMember() {}

  /// The client URL of the member, which is the same for the life of the JVM. Starts the member if
  /// necessary, and returns once it serves.
  ///
  /// @throws IllegalStateException if there is no JDK 25, or the member cannot start
  public static URI url() {
    return get().clientUrl();
  }

  static synchronized TestMember get() {
    var member = MEMBER.get();
    if (member == null) {
      member = ChildMember.start();
      MEMBER.set(member);
    }
    return member;
  }
}
