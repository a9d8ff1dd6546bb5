package sampo.junit;

import java.net.URI;
import java.util.List;
import org.junit.platform.commons.support.ReflectionSupport;

/// A member for tests, in this JVM or in a child process.
interface TestMember extends AutoCloseable {

  /// The version of Java that a member needs.
  int JAVA = 25;

  /// Starts the members of a cluster, and returns once they serve. Only a single member runs in
  /// this JVM, and only if that can run one.
  static List<? extends TestMember> start(int count) {
    if (count > 1 || Runtime.version().feature() < JAVA || !ChildProgram.isOnClassPath()) {
      return ChildMember.start(count);
    }
    try {
      var start = Class.forName("sampo.junit.EmbeddedMember").getDeclaredMethod("start");
      return List.of((TestMember) ReflectionSupport.invokeMethod(start, null));
    } catch (ReflectiveOperationException missing) {
      throw new LinkageError("the jar of Sampo is incomplete", missing);
    }
  }

  URI clientUrl();

  URI peerUrl();

  /// The `SampoNode`, which Java 17 cannot name.
  Object node();

  void deleteKeys();

  void deleteKeysWithoutLease();

  /// Revokes a lease, and returns whether it existed.
  boolean revoke(long lease);

  /// Waits until the member has a leader and has applied all earlier writes.
  ///
  /// @return whether it is that leader
  boolean catchUp();

  /// Stops the member and keeps its data.
  void stop();

  /// Starts the member with its data and ports, unless it runs. It does not wait for a leader.
  ///
  /// @return whether it was stopped
  boolean restart();

  /// Stops the member and deletes its data.
  @Override
  void close();
}
