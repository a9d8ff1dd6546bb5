package sampo.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import process.fixture.Member;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.Pager;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;

/// Imports from the real etcd. This class finds a page or a watch of etcd that the import misreads.
@Tag("process")
@Tag("slow")
final class EtcdSourceTest extends ImportFixture {

  @RegisterExtension
  static final Cluster etcd = EtcdCluster.newest(3).with("--bcrypt-cost=4").inMemory();

  @Override
  TestCluster startSource() {
    return new TestCluster(etcd.awaitLeader().endpoint());
  }

  static LongStream seeds() {
    return RandomImport.seeds(2);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void equalIsTrueAndNoWriteIsLost(long seed) {
    RandomImport.check(source, target, seed);
  }

  /// The count of a response is the number of keys that etcd has walked for it.
  @Test
  void etcdWalksEachKeyAFewTimes() {
    int keys = 10_000;
    source.putAll(IntStream.range(0, keys).mapToObj("/pods/%05d"::formatted), "x");
    var walked = new AtomicLong();
    atSource.onResponse =
        response -> walked.addAndGet(response instanceof RangeResponse r ? r.getCount() : 0);
    // Pages have 16 keys, as with large values.
    try (var client = new ClusterClient("the source", atSource.to(source.endpoint))) {
      var pager =
          new Pager(
              new Pager.Sizes(16, 1, 16, 1 << 20),
              request -> client.call(KVGrpc.getRangeMethod(), request),
              _ -> false);
      var rest = RangeRequest.newBuilder().setRangeEnd(KeyRange.ZERO_BYTE);
      long found = 0;
      for (var next = KeyRange.ZERO_BYTE; next != null; ) {
        var page = pager.read(rest.setKey(next).build());
        found += page.response().getKvsCount();
        next = page.next();
      }
      assertThat(found).isEqualTo(keys);
    }
    assertThat(walked.get()).isBetween((long) keys, 10L * keys);
  }

  /// etcd starts a watcher before it notes the options, so its first events may lack the previous
  /// values or the fragments. Such an attempt is checked too, but does not count.
  @Test
  void aRevisionIsDeliveredOnceIfItsFragmentsAreInterrupted() {
    assertThat(LongStream.range(0, 10).anyMatch(_ -> deliverLargeDeletion() > 4)).isTrue();
  }

  /// @return the number of responses with events, of which the third is lost
  private long deliverLargeDeletion() {
    IntStream.range(0, 4).forEach(i -> source.put("k" + i, "x".repeat(1_200_000)));
    long before = source.revision();
    assertThat(source.deleteRange("k", "l")).isEqualTo(4);
    var responses = new AtomicLong();
    atSource.loses =
        response ->
            response instanceof WatchResponse watch
                && watch.getEventsCount() > 0
                && responses.incrementAndGet() == 3;
    List<Event> events = new ArrayList<>();
    try (var client = new ClusterClient("the source", atSource.to(source.endpoint));
        var feed = client.changesAfter(before, true)) {
      feed.advanceTo(before + 1, client.timeout(), events::add);
    }
    assertThat(events)
        .extracting(event -> event.getKv().getKey().toStringUtf8())
        .containsExactly("k0", "k1", "k2", "k3");
    return responses.get();
  }

  /// An import that starts at a member, and knows the others.
  private Copy beginAt(Member first) {
    List<String> endpoints = new ArrayList<>(List.of(first.endpoint()));
    others(first).forEach(member -> endpoints.add(member.endpoint()));
    var from = atSource.to(endpoints.toArray(String[]::new));
    return Copy.begin(from, atTarget.to(target.endpoint), false, report);
  }

  private static List<Member> others(Member member) {
    return etcd.members().stream().filter(other -> !other.equals(member)).toList();
  }

  @Test
  @Tag("long")
  void leavesAMemberThatHangs() {
    atSource.timeout = Duration.ofSeconds(2);
    var member =
        etcd.members().stream().filter(m -> !m.endpoint().equals(source.endpoint)).findAny().get();
    etcd.moveLeadership(others(member).getFirst());
    try (var copy = beginAt(member)) {
      copy.copy();
      member.pause();
      source.put("later", "1");
      followUntil(copy, () -> target.keys().containsKey("later"));
    } finally {
      member.resume();
    }
  }

  @Test
  @Tag("long")
  void aMemberWithoutALeaderClosesTheWatch() {
    var member = etcd.member(0);
    var isClosed = new AtomicBoolean();
    try (var copy = beginAt(member)) {
      copy.copy();
      atSource.onResponse =
          response -> {
            if (response instanceof Status status
                && EtcdError.NO_LEADER.text().equals(status.getDescription())) {
              isClosed.set(true);
            }
          };
      others(member).forEach(Member::pause);
      try {
        await().untilTrue(isClosed);
      } finally {
        others(member).forEach(Member::resume);
      }
      await().ignoreExceptions().untilAsserted(() -> source.put("a", "1"));
      followUntil(copy, () -> target.keys().containsKey("a"));
    }
  }
}
