package sample;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import sampo.client.Codec;
import sampo.client.SampoClient;

/// A local copy of all keys with a prefix, which a process changes under a lock.
///
/// The argument is the client port of a member, such as `127.0.0.1:2379`.
public final class Cache {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  public static void main(String[] endpoints) throws InterruptedException, TimeoutException {
    try (var client = SampoClient.builder().endpoints(endpoints).timeout(TIMEOUT).connect();
        var session = client.session(TIMEOUT)) {
      var numbers = client.keySpace("samples/cache/", Codec.UTF8, Codec.LONG);
      try (var cache = numbers.cache()) {
        cache.addListener((view, changes) -> changes.forEach(System.out::println));
        var lock = session.reentrantLock("samples/locks/cache");
        lock.lock();
        try {
          // A cache may lag, so wait for the revision of a read that follows the lock.
          var now = numbers.list(1).toCompletableFuture().join();
          var before = cache.await(now.revision(), TIMEOUT);
          long run = before.entries().getOrDefault("runs", 0L) + 1;
          var write = client.transaction().ifHeld(lock.fence()).put(numbers, "runs", run).run();
          long revision = write.toCompletableFuture().join().getHeader().getRevision();

          var after = cache.await(revision, TIMEOUT);
          System.out.println("run " + after.entries().get("runs") + " is at revision " + revision);
        } finally {
          lock.unlock();
        }
      }
    }
  }
}
