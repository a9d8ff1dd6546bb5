package sampo.client;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import sampo.api.grpc.ClientPort;

/// The lock, the latch and the cache on a member of Sampo.
final class CoordinationTest {

  private static final ClientPort PORT = new ClientPort();

  @AfterAll
  static void stop() {
    PORT.close();
  }

  @Nested
  final class Locks extends FencedLockRules {
    Locks() {
      super("127.0.0.1:" + PORT.port());
    }
  }

  @Nested
  final class Latches extends LeaderLatchRules {
    Latches() {
      super("127.0.0.1:" + PORT.port());
    }
  }

  @Nested
  final class Caches extends PrefixCacheRules {
    Caches() {
      super("127.0.0.1:" + PORT.port());
    }
  }
}
