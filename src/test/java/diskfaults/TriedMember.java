package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import process.fixture.Bytes;
import process.fixture.Member;
import process.fixture.MemberFlags;
import sampo.SampoNode;
import sampo.config.InvalidSettings;
import sampo.config.flags.Flags;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.service.Kv;

/// A complete member from one startup to its end, which may come at any time. Its data are the keys
/// from 0 to a number.
final class TriedMember implements AutoCloseable {

  private static final List<String> LOG = new CopyOnWriteArrayList<>();

  static {
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            LOG.add(event.getFormattedMessage());
          }
        };
    appender.start();
    ((Logger) LoggerFactory.getLogger("sampo.node")).addAppender(appender);
  }

  private final MemberFlags flags;
  private final CompletableFuture<Integer> ended = new CompletableFuture<>();
  private @Nullable SampoNode node;
  private @Nullable String rejection;

  /// Starts the member, and waits until it is ready or has stopped.
  TriedMember(MemberFlags flags) throws InterruptedException {
    this.flags = flags;
    LOG.clear();
    try {
      var started = SampoNode.start(Flags.parse(flags.words().toArray(String[]::new)));
      node = started;
      Thread.ofPlatform().daemon().start(() -> awaitEnd(started));
      var _ = await(started.whenReady().toCompletableFuture().thenApply(_ -> true));
    } catch (InvalidSettings rejected) {
      rejection = rejected.getMessage();
      ended.complete(1);
    }
  }

  private void awaitEnd(SampoNode started) {
    try {
      ended.complete(started.awaitEnd());
    } catch (InterruptedException e) {
      ended.completeExceptionally(e);
    }
  }

  /// @return null if the call has failed, or the member has stopped
  private <T> @Nullable T await(CompletableFuture<T> call) {
    CompletableFuture.anyOf(call.handle((_, _) -> true), ended)
        .orTimeout(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
    return call.isDone() && !call.isCompletedExceptionally() ? call.join() : null;
  }

  private <T> @Nullable T call(Function<Kv, CompletableFuture<T>> request) {
    try {
      return node == null || ended.isDone() ? null : await(request.apply(node.kv()));
    } catch (EtcdException | UncheckedIOException rejected) {
      return null;
    }
  }

  /// The directory `member`.
  Path directory() {
    return flags.dataDir().resolve("member");
  }

  private static String pair(int key) {
    return "%06d".formatted(key) + "=" + ("value " + key + ".").repeat(100);
  }

  /// Writes keys until one is not acknowledged.
  ///
  /// @return the first key that is not
  int put(int from, int count) {
    for (int key = from; key < from + count; key++) {
      String[] pair = pair(key).split("=", 2);
      var put = PutRequest.newBuilder().setKey(Bytes.of(pair[0])).setValue(Bytes.of(pair[1]));
      if (call(kv -> kv.put(put.build())) == null) {
        return key;
      }
    }
    return from + count;
  }

  /// Lets the store flush, compact and reopen, unless the member fails.
  void reopenStore() {
    Copies.age(directory().resolve("store"));
    var channel = ManagedChannelBuilder.forTarget(flags.endpoint()).usePlaintext().build();
    try {
      var _ =
          MaintenanceGrpc.newBlockingStub(channel)
              .defragment(DefragmentRequest.getDefaultInstance());
    } catch (StatusRuntimeException _) {
      // The outcome of the trial says whether the member had a reason.
    } finally {
      channel.shutdownNow();
    }
  }

  /// Waits until the member responds to a linearizable read, or stops. A response must have the
  /// acknowledged keys, and at most the next one.
  ///
  /// @return false if it has stopped
  boolean serves(int acknowledged) {
    var all = RangeRequest.newBuilder().setKey(Bytes.of("0")).setRangeEnd(Bytes.of(":")).build();
    var response =
        Awaitility.await("a response or a stop")
            .atMost(Member.TIMEOUT)
            .pollInSameThread()
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(10))
            .until(
                () -> Optional.ofNullable(call(kv -> kv.range(all))),
                found -> found.isPresent() || ended.isDone())
            .orElse(null);
    if (response != null) {
      assertThat(response.getKvsCount()).as("keys").isBetween(acknowledged, acknowledged + 1);
      assertThat(response.getKvsList())
          .map(kv -> kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8())
          .isEqualTo(
              IntStream.range(0, response.getKvsCount()).mapToObj(TriedMember::pair).toList());
    }
    return response != null;
  }

  /// Why the member has stopped or has not started; null if it gave no reason.
  @Nullable String reason() {
    String prefix = flags.name() + " stops: ";
    return LOG.stream().filter(line -> line.startsWith(prefix)).findFirst().orElse(rejection);
  }

  /// The outcome of a member that has stopped.
  Trials.Result stopped(Pattern cause) {
    assertThat(reason()).containsPattern(cause);
    return new Trials.Result(Outcome.STOPPED, "" + reason());
  }

  @Override
  public void close() {
    if (node != null) {
      node.close();
    }
  }
}
