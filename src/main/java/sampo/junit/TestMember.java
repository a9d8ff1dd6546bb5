package sampo.junit;

import java.net.URI;
import org.junit.platform.commons.support.ReflectionSupport;

/// A running member for tests, in this JVM or in a child process.
interface TestMember extends AutoCloseable {

  /// The version of Java that a member needs.
  int JAVA = 25;

  /// Starts a member, in this JVM if that can run one. Returns once it leads.
  static TestMember start() {
    if (Runtime.version().feature() < JAVA) {
      return ChildMember.start();
    }
    try {
      var start = Class.forName("sampo.junit.EmbeddedMember").getDeclaredMethod("start");
      return (TestMember) ReflectionSupport.invokeMethod(start, null);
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

  /// Stops the member and deletes its data.
  @Override
  void close();
}
