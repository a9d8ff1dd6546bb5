package sampo.client;

import static sampo.client.RecipeRules.TIMEOUT;
import static sampo.client.RecipeRules.TTL;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.get;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import sampo.coordination.Fence;

/// Two applications with a session each, for one test. The first reaches the cluster through a
/// [GrpcProxy], and its rival directly. None of their timeouts passes.
@Timeout(180)
abstract class CoordinationFixture {

  final String name = UUID.randomUUID().toString();
  final ClientLog log = new ClientLog();
  final GrpcProxy proxy;
  final SampoClient client;
  final SampoClient direct;
  final RenewingSession session;
  final RenewingSession rival;

  /// @param endpoint of Sampo or etcd, as `host:port`
  CoordinationFixture(String endpoint) {
    proxy = new GrpcProxy(endpoint);
    client = builder(proxy.endpoint()).connect();
    direct = builder(endpoint).connect();
    session = client.session(TTL);
    rival = direct.session(TTL);
    get(session.current());
  }

  static SampoClientBuilder builder(String endpoint) {
    return SampoClient.builder()
        .endpoints(endpoint)
        .timeout(TIMEOUT)
        .attemptTimeout(TIMEOUT)
        .setting("sampo.client.knock-timeout", TIMEOUT);
  }

  @AfterEach
  void disconnect() {
    proxy.heal();
    session.close();
    rival.close();
    client.close();
    direct.close();
    proxy.close();
    log.close();
  }

  /// A task on a thread that the test may interrupt.
  record Task<T>(Thread thread, CompletableFuture<T> result) {

    static <T> Task<T> start(Thread.Builder kind, Callable<T> work) {
      var result = new CompletableFuture<T>();
      Runnable run =
          () -> {
            try {
              result.complete(work.call());
            } catch (Throwable failure) {
              result.completeExceptionally(failure);
            }
          };
      return new Task<>(kind.start(run), result);
    }

    static <T> Task<T> start(Callable<T> work) {
      return start(Thread.ofVirtual(), work);
    }
  }

  /// The keys below the name of this test.
  List<String> keys() {
    return RecipeRules.keysOf(direct, name);
  }

  void awaitKeys(int count) {
    await(() -> keys().size() == count);
  }

  /// Whether the cluster accepts a write of an owner.
  boolean accepts(Fence fence) {
    return get(direct.transaction().ifHeld(fence).put("fenced", name).run()).getSucceeded();
  }

  /// Compacts all revisions so far.
  void compact() {
    get(direct.put("compacted", name));
    get(direct.compact(get(direct.put("compacted", name)).getHeader().getRevision()));
  }

  /// Revokes the lease of the first application from outside, and returns it in hex.
  String revoke() {
    long lease = get(session.current()).lease();
    get(direct.revokeLease(lease));
    return Long.toHexString(lease);
  }
}
