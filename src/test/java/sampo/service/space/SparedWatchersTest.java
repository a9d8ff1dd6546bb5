package sampo.service.space;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static sampo.service.space.GuardedMember.OK;
import static sampo.service.space.GuardedMember.QUOTA;
import static sampo.service.space.GuardedMember.VALUE;
import static sampo.service.space.GuardedMember.outcome;
import static sampo.service.space.GuardedMember.request;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.fairness.Flow;
import sampo.fixture.JvmMember;
import sampo.memory.ClientMemory;
import sampo.raft.MemberId;
import sampo.service.request.Caller;
import sampo.state.mvcc.EventHistory;
import sampo.state.watch.Hub;
import sampo.state.watch.ResponseSink;
import sampo.state.watch.WatchLimits;
import sampo.state.watch.WatchPermission;
import sampo.state.watch.WatchStream;

/// An automatic compaction takes nothing from a watcher that keeps up, and waits for no other.
final class SparedWatchersTest {

  private static final int JOBS = 40;

  @AutoClose private final JvmMember member = JvmMember.start();
  private final GuardedMember leader = new GuardedMember(member, true);

  /// A watcher of the jobs with `prev_kv`, whose thread runs only in [#read].
  private static final class Watcher implements ResponseSink {
    final List<Event> events = new ArrayList<>();
    final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    Runnable afterResponse = () -> {};

    Watcher(JvmMember at) {
      var limits = new WatchLimits(new EventHistory.Bounds(1, 1), Integer.MAX_VALUE, 1, 1);
      var hub = new Hub(at.store(), limits, Runnable::run, ClientMemory.unlimited());
      var create =
          WatchCreateRequest.newBuilder()
              .setKey(copyFromUtf8("/jobs/"))
              .setRangeEnd(copyFromUtf8("/jobs0"))
              .setPrevKv(true);
      var header = ResponseHeader.getDefaultInstance();
      new WatchStream(hub, this, _ -> header, WatchPermission.FREE, tasks::add, "", Flow.LOCAL)
          .request(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    void read() {
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(WatchResponse response) {
      events.addAll(response.getEventsList());
      afterResponse.run();
    }

    @Override
    public void fail(RuntimeException why) {
      throw why;
    }
  }

  /// Leaves the store full, with the deleted jobs as its only history.
  private Watcher watchDeletion(JvmMember at, GuardedMember guard) {
    var filler = new GuardedMember(member, false);
    filler.puts(JOBS, i -> "/jobs/" + i / 10 + "/" + i, VALUE);
    assertThat(filler.puts(199 - JOBS, i -> "kept" + i, VALUE)).isEqualTo(OK);
    guard.pass(10);
    var watcher = new Watcher(at);
    for (int group = 0; group < JOBS / 10; group++) {
      leader.deleteBelow("/jobs/" + group + "/");
    }
    return watcher;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWatcherThatKeepsUpGetsAllPreviousValuesAtEachMember(boolean isAtLeader) {
    var at = isAtLeader ? member : member.cluster().add(new MemberId(7));
    var guard = isAtLeader ? leader : new GuardedMember(at, false);
    var watcher = watchDeletion(at, guard);
    leader.pass(4);
    var write = leader.kv.put(request("/large", QUOTA / 10));
    leader.pass(1);
    guard.pass(1);
    assertThat(guard.view().compactRevision()).isGreaterThan(201);

    // The store looks for rows to remove also while the stream is sending.
    watcher.afterResponse = () -> at.swept().join();
    watcher.read();
    guard.pass(1);

    assertThat(watcher.events).hasSize(JOBS).allMatch(Event::hasPrevKv);
    assertThat(outcome(write)).isEqualTo(OK);
    assertThat(at.store().sweptRevision()).isEqualTo(guard.view().compactRevision());
  }

  /// Otherwise a member whose watcher is always a little behind the newest compaction removes
  /// nothing.
  @Test
  void theRowsThatAWatcherHasPassedGoAtOnce() {
    var at = member.cluster().add(new MemberId(7));
    var follower = new GuardedMember(at, false);
    var _ = watchDeletion(at, follower);
    assertThat(leader.put("/large", QUOTA / 10)).isEqualTo(OK);

    follower.pass(1);

    assertThat(follower.view().compactRevision()).isGreaterThan(201);
    assertThat(at.store().sweptRevision()).isEqualTo(200);
  }

  @Test
  void aStalledWatcherFailsNoWrite() {
    var _ = watchDeletion(member, leader);
    leader.pass(1, Duration.ZERO);
    var write = leader.kv.put(request("/large", QUOTA / 10));

    leader.pass(34, Duration.ofMillis(100));

    assertThat(write).isDone();
    assertThat(outcome(write)).isEqualTo(OK);
  }

  @Test
  void aStalledWatcherHoldsTheRoomOfAFollowerForOneRequestTimeout() {
    var at = member.cluster().add(new MemberId(7));
    var follower = new GuardedMember(at, false);
    var _ = watchDeletion(at, follower);
    assertThat(leader.put("/large", QUOTA / 10)).isEqualTo(OK);
    follower.pass(7);
    assertThat(follower.view().liveBytes()).isGreaterThan(QUOTA);

    follower.pass(1);

    assertThat(follower.view().liveBytes()).isLessThan(QUOTA);
  }

  @Test
  void theCompactionOfAClientWaitsForNoWatcher() {
    var _ = watchDeletion(member, leader);
    var client = new Caller(Runnable::run, Caller.Credentials.NONE);
    var request = CompactionRequest.newBuilder().setRevision(leader.view().revision());

    leader.kv.compact(request.build(), client).join();
    member.swept().join();

    assertThat(leader.view().liveBytes()).isLessThan(QUOTA * 9L / 10);
  }
}
