package sampo.client;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import sampo.api.grpc.ClientPort;

/// The lock, the latch and the cache on a member of Sampo.
final class CoordinationTest {

  private static ClientPort port;

  /// Surefire may run each nested class apart, in one JVM.
  @BeforeAll
  static void start() {
    port = new ClientPort();
  }

  @AfterAll
  static void stop() {
    port.close();
  }

  @Nested
  final class Locks extends FencedLockRules {
    Locks() {
      super("127.0.0.1:" + port.port());
    }
  }

  @Nested
  final class Latches extends LeaderLatchRules {
    Latches() {
      super("127.0.0.1:" + port.port());
    }
  }

  @Nested
  final class Threads extends ApplicationThreadRules {
    Threads() {
      super("127.0.0.1:" + port.port());
    }
  }

  @Nested
  final class Caches extends PrefixCacheRules {
    Caches() {
      super("127.0.0.1:" + port.port());
    }
  }
}
