package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.RecipeRules.TTL;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.get;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.grpc.ClientPort;
import sampo.client.CoordinationFixture.Task;
import sampo.etcd.etcdserverpb.WatchCreateRequest;

/// Nothing of one caller reaches the work that all callers of a client share.
@Timeout(120)
final class CallersTest {

  private final ClientPort port = new ClientPort();
  private final GrpcProxy proxy = new GrpcProxy("127.0.0.1:" + port.port());
  private final SampoClient client = CoordinationFixture.builder(proxy.endpoint()).connect();

  @AfterEach
  void stop() {
    client.close();
    proxy.close();
    port.close();
  }

  /// A gRPC server cancels the context of a handler after its response.
  @Test
  void aWriteOutlastsTheContextOfItsCaller() throws Exception {
    for (var held : List.of("Status", "Put")) {
      var request = proxy.holdRequest(held);
      var handler = Context.current().withCancellation();
      var put = handler.call(() -> client.put("a", held));
      request.awaitArrival();
      var other = client.put("b", held);
      handler.cancel(null);
      request.pass();
      get(put);
      get(other);
    }
  }

  @Test
  void theDeadlineOfACallerEndsNoRequestSessionOrWatch() throws Exception {
    get(client.get("a"));
    List<String> attempts = new CopyOnWriteArrayList<>();
    client.observe(operation -> ended -> attempts.add(operation + " " + ended.attempts()));
    var timers = new ScheduledThreadPoolExecutor(1);
    var late = Context.current().withDeadlineAfter(-1, TimeUnit.SECONDS, timers);
    timers.shutdown();
    long revision = get(late.call(() -> client.put("a", "1"))).getHeader().getRevision();
    var request = SampoClient.ofPrefix(ByteString.copyFromUtf8("a")).toBuilder();
    WatchCreateRequest since = request.setStartRevision(revision).build();
    get(late.call(() -> client.watch(since, _ -> {})).started());
    get(late.call(() -> client.openSession(TTL)));
    await(() -> attempts.size() >= 3);
    assertThat(attempts).contains("PUT 1", "WATCH 1", "LEASE_GRANT 1");
  }

  @Test
  void noThreadInheritsFromTheCallerThatNeededItFirst() throws Exception {
    var tenant = new InheritableThreadLocal<String>();
    try (var loader = new URLClassLoader(new URL[0])) {
      var seen = new CompletableFuture<String>();
      var caller =
          Task.start(
              Thread.ofPlatform().priority(Thread.MIN_PRIORITY),
              () -> {
                tenant.set("one");
                Thread.currentThread().setContextClassLoader(loader);
                Thread.currentThread().interrupt();
                client.watch("a", _ -> seen.complete("tenant " + tenant.get()));
                client.put("a", "1").toCompletableFuture().join();
                return Thread.interrupted();
              });
      assertThat(get(caller.result())).isTrue();
      assertThat(get(seen)).isEqualTo("tenant null");
      caller.thread().join();
      var threads = Thread.getAllStackTraces().keySet();
      assertThat(threads).noneMatch(thread -> thread.getContextClassLoader() == loader);
      assertThat(threads.stream().filter(thread -> thread.getName().startsWith("sampo-client-")))
          .isNotEmpty()
          .allMatch(thread -> thread.getPriority() == Thread.NORM_PRIORITY);
    }
  }
}
