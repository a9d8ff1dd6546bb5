package simulation;

import static com.google.protobuf.ByteString.copyFromUtf8;

import checkers.Property;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.mvccpb.Event;
import sampo.state.mvcc.read.Resource;
import sampo.util.threads.Failures;

/// Sends the puts of a [SpaceSimulation], and checks their outcomes.
///
/// - A put that is rejected is never applied. Each value has a number of its own.
/// - The modest writer never gets PREFIX_FULL. It has one key at a time, so it does not grow.
/// - If all members protect the quota, it never gets NO_SPACE without an [Excuse].
/// - If they reserve room for it, no [Excuse] counts.
/// - No writer gets NO_SPACE without an [Excuse] where a twin has room ([#compareWith]).
final class SpaceWrites {

  static final String MODEST = "/registry/leases/";

  private static final DeleteRangeRequest PROBE =
      DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("-")).build();

  /// Each counts if it was true within a request timeout before the rejection, or before the alarm.
  private enum Excuse {
    /// Keys take 97 % of a limit, so no compaction helps.
    KEYS_FILL_THE_STORE,
    /// A member is down or paused, or one of its proposals takes a tenth of a request timeout.
    NO_TIMELY_COMMIT
  }

  private record Compaction(long revision, long nanos) {}

  private final SimulatedCluster cluster;
  private final SpaceSetup setup;
  private final long timeout;
  private final BitSet applied = new BitSet();
  private final BitSet rejected = new BitSet();
  private final Set<String> acknowledged = new HashSet<>();
  private final Map<Excuse, Long> lastTrue = new EnumMap<>(Excuse.class);

  /// The times of the probes in flight.
  private final Map<SpaceMember, Long> probes = new HashMap<>();

  private final Map<SpaceMember, Compaction> compactions = new HashMap<>();
  private long lastWithoutAlarm;
  private int number;
  private Predicate<SpaceMember> twinHasRoom = _ -> false;

  SpaceWrites(SimulatedCluster cluster, SpaceSetup setup) {
    this.cluster = cluster;
    this.setup = setup;
    this.timeout = cluster.limits().requestTimeout().toNanos();
  }

  private long now() {
    return cluster.eventQueue().now();
  }

  /// The keys of which a put has succeeded.
  Set<String> acknowledged() {
    return acknowledged;
  }

  /// From now on, a write must get the room that another implementation would have.
  void compareWith(Predicate<SpaceMember> twin) {
    twinHasRoom = twin;
  }

  void put(SpaceMember at, String key, int bytes) {
    int own = ++number;
    var value = ByteBuffer.allocate(Math.max(Integer.BYTES, bytes)).putInt(own).array();
    var put =
        PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(ByteString.copyFrom(value));
    at.writes++;
    var _ =
        at.kv
            .put(put.build())
            .whenComplete((_, failure) -> {
              at.noteEnd(now());
              ended(at, key, own, failure);
            });
  }

  private void ended(SpaceMember at, String key, int own, @Nullable Throwable failure) {
    if (failure == null) {
      acknowledged.add(key);
      if (key.startsWith(MODEST) && setup.isProtected() && excuse() == null) {
        cluster.tally().add("modest writes that had no excuse to fail");
      }
      if (key.startsWith(MODEST)
          && hasReserve()
          && at.store.view().current().bytes(Resource.QUOTA) >= 0.95 * SpaceSetup.QUOTA) {
        cluster.tally().add("modest writes in the reserved room");
      }
    } else if (Failures.cause(failure) instanceof EtcdException failed) {
      var error = failed.error();
      cluster.tally().add("writes that failed with " + error);
      if (Set.of(EtcdError.TOO_MANY_REQUESTS, EtcdError.PREFIX_FULL, EtcdError.NO_SPACE)
          .contains(error)) {
        note(rejected, own);
      }
      if (key.startsWith(MODEST)) {
        checkModest(at, error);
      }
      if (error == EtcdError.NO_SPACE && twinHasRoom.test(at)) {
        if (excuse() == null) {
          cluster.fail(Property.EXPIRED_HISTORY_YIELDS.violation(at + " lacks its twin's room"));
        }
        cluster.tally().add("excused: writes without the room of the twin");
      }
    } else {
      cluster.fail(Failures.cause(failure));
    }
  }

  /// Notes an event when the first member applies it.
  void add(Event event) {
    if (event.getKv().getValue().size() >= Integer.BYTES) {
      note(applied, event.getKv().getValue().asReadOnlyByteBuffer().getInt());
    }
  }

  private void note(BitSet outcome, int own) {
    outcome.set(own);
    if (applied.get(own) && rejected.get(own)) {
      cluster.fail(
          Property.REJECTION_IS_FINAL.violation("put " + own + " is rejected and applied"));
    }
  }

  /// Nothing is reserved on a disk.
  private boolean hasReserve() {
    return setup.reserves() && !setup.hasSmallDisk();
  }

  private void checkModest(SpaceMember at, EtcdError error) {
    if (error == EtcdError.PREFIX_FULL) {
      cluster.fail(Property.ONLY_RUNAWAYS_LIMITED.violation(at + " rejects a key in " + MODEST));
    } else if (error == EtcdError.NO_SPACE && hasReserve()) {
      cluster.fail(Property.RESERVED_WRITES_FIT.violation(at + " has no room in " + MODEST));
    } else if (error == EtcdError.NO_SPACE && setup.isProtected()) {
      var excuse = excuse();
      if (excuse == null) {
        var rule = setup.hasSmallDisk() ? Property.DISK_IS_A_LIMIT : Property.MODEST_WRITES_FIT;
        cluster.fail(rule.violation("history leaves no room for a modest write at " + at));
      }
      cluster.tally().add("excused: modest writes without space, by " + excuse);
    }
  }

  private @Nullable Excuse excuse() {
    return lastTrue.entrySet().stream()
        .filter(last -> last.getValue() >= lastWithoutAlarm - timeout)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /// Measures how long a proposal of a member takes. A stalled disk shows only in writes too, and a
  /// full store takes no others.
  void probe(SpaceMember at) {
    if (probes.putIfAbsent(at, now()) == null) {
      var _ = at.kv.deleteRange(PROBE).whenComplete((_, _) -> probes.remove(at));
    }
  }

  void noteCompaction(SpaceMember at, long revision) {
    compactions.put(at, new Compaction(revision, now()));
  }

  /// Looks for excuses.
  ///
  /// @param running the members that are up and not paused
  void observe(Collection<SpaceMember> running) {
    if (running.stream().noneMatch(SpaceMember::isAlarmed)) {
      lastWithoutAlarm = now();
    }
    if (running.size() < cluster.members().size() || running.stream().anyMatch(this::isSlow)) {
      lastTrue.put(Excuse.NO_TIMELY_COMMIT, now());
    }
    for (var at : running) {
      long keys = at.store.view().current().bytes(Resource.QUOTA);
      if (keys >= 0.97 * setup.limit() - SpaceSetup.LARGEST) {
        lastTrue.put(Excuse.KEYS_FILL_THE_STORE, now());
      }
    }
  }

  private boolean isSlow(SpaceMember at) {
    var last = compactions.get(at);
    boolean isAwaited =
        last != null
            && at.store.view().compactRevision() < last.revision
            && now() - last.nanos <= timeout;
    long since = Math.min(probes.getOrDefault(at, now()), isAwaited ? last.nanos : now());
    return now() - since >= timeout / 10;
  }
}
