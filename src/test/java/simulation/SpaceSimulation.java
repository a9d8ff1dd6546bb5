package simulation;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.Objects.requireNonNull;

import checkers.Property;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import sampo.config.AutoCompaction;
import sampo.config.SpaceSettings;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.MemberId;
import sampo.service.Kv;
import sampo.service.request.MemberContext;
import sampo.service.request.Quota;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestLimits;
import sampo.service.space.Compactor;
import sampo.service.space.Space;
import sampo.service.space.SpaceGuard;
import sampo.util.threads.Failures;

/// A run in which one client creates keys without end, and another rewrites a large one. By the
/// seed, all members protect the quota, or only some or none in a store of Kubernetes.
///
/// Besides all other guarantees, a modest prefix is never taken for a runaway, no key is lost, and
/// every member accepts writes after the runaway's keys are deleted.
final class SpaceSimulation extends Simulation {

  private static final int QUOTA = 60_000;

  private record Guarded(MemberContext process, SpaceGuard guard, RaftRequests requests, Kv kv) {}

  private final Map<MemberId, Guarded> guards = new HashMap<>();
  private final List<ByteString> acknowledged = new ArrayList<>();
  private final Map<Kv, Integer> inFlight = new HashMap<>();
  private final long election;
  private final long kind;
  private boolean writes = true;
  private int next;

  SpaceSimulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    super(behaviors, Focus.SPACE, climate, seed, messages);
    election = cluster.weather().settings().electionTimeout().toNanos();
    var usual = cluster.limits();
    cluster.limit(
        new RequestLimits(
            usual.maxRequestBytes(),
            usual.maxTxnOps(),
            usual.maxPending(),
            usual.maxQueuedBytes(),
            usual.minProposalWindow(),
            usual.inlineReadKeys(),
            usual.electionTimeout().multipliedBy(7),
            usual.electionTimeout()));
    kind = Math.floorMod(seed, 3);
  }

  /// Some seeds send entries in chunks of a few bytes.
  @Override
  int maxWait() {
    return 150;
  }

  @Override
  void startClients() {
    step();
  }

  private Guarded guarded(SimulatedMember member) {
    var context = requireNonNull(member.context());
    return guards.compute(
        member.id(),
        (_, old) -> old != null && old.process.equals(context) ? old : guard(member, context));
  }

  private Guarded guard(SimulatedMember member, MemberContext context) {
    var alarms = member.alarms();
    var quota =
        new Quota(
            context,
            new Quota.Bounds(QUOTA, QUOTA * 9 / 10, context.limits().electionTimeout()),
            () -> context.views().get().liveBytes(),
            new Quota.IndexMemory(() -> 0, Long.MAX_VALUE, _ -> true),
            _ -> true,
            new Quota.Alarms(alarms::raised, alarms::foundByMembers),
            id -> cluster.member(new MemberId(id)).isUp(),
            context.time()::nanoTime);
    boolean protects = kind == 0 || (kind == 1 && member.id().value() % 2 == 0);
    var settings = SpaceSettings.of(QUOTA, new AutoCompaction.Off(), protects, "");
    var space = new Space(QUOTA, Long.MAX_VALUE, () -> 0);
    var sources =
        new Compactor.Sources(
            requireNonNull(member.store()),
            member::swept,
            Compactor.Archive.NONE,
            Compactor.Disk.UNLIMITED,
            Compactor.AgesFile.NONE);
    var guard = new SpaceGuard(context, quota, space, settings, sources);
    var requests = member.requests(guard);
    return new Guarded(context, guard, requests, new Kv(context, requests, member::swept));
  }

  private List<SimulatedMember> running() {
    return cluster.members().stream().filter(one -> one.isUp() && !one.isPaused()).toList();
  }

  private void step() {
    var running = running();
    for (var member : running) {
      var one = guarded(member);
      one.requests.sweep();
      one.guard.tick(one.requests);
    }
    if (writes && !running.isEmpty()) {
      var kv = guarded(running.get(cluster.chance().clients().nextInt(running.size()))).kv;
      if (inFlight.getOrDefault(kv, 0) < 4) {
        write(kv, "/runaway/" + next, QUOTA / 100);
        write(kv, "/large", QUOTA / 100);
        // A stalled disk shows only in writes, and a full store takes no others.
        var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("-")).build());
        if (next++ % 10 == 0 && next < 300) {
          write(kv, "/modest/" + next, 1);
        }
        compactAsKubernetes(kv);
      }
    }
    cluster.eventQueue().after(election / 10, this::step);
  }

  /// Only the write of the compactor, as if its interval were long.
  private void compactAsKubernetes(Kv kv) {
    if (kind != 0) {
      var put = RequestOp.newBuilder().setRequestPut(put("compact_rev_key", 1));
      var _ = kv.txn(TxnRequest.newBuilder().addSuccess(put).build());
    }
  }

  private static PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private void write(Kv kv, String key, int bytes) {
    inFlight.merge(kv, 1, Integer::sum);
    var _ =
        kv.put(put(key, bytes))
            .whenComplete(
                (_, failure) -> {
                  inFlight.merge(kv, -1, Integer::sum);
                  if (failure == null) {
                    acknowledged.add(copyFromUtf8(key));
                  } else if (Failures.cause(failure) instanceof EtcdException rejected
                      && (rejected.error() != EtcdError.PREFIX_FULL
                          || key.startsWith("/runaway/"))) {
                    cluster.tally().add("writes that failed with " + rejected.error());
                  } else {
                    cluster.fail(
                        Property.ONLY_RUNAWAYS_LIMITED.violation(key + " has failed: " + failure));
                  }
                });
  }

  @Override
  void stopClients() {
    cluster.runFor(10 * election);
    writes = false;
    cluster.runFor(cluster.limits().requestTimeout().toNanos());
    awaitConvergence();
    var cleanup =
        DeleteRangeRequest.newBuilder()
            .setKey(copyFromUtf8("/runaway/"))
            .setRangeEnd(copyFromUtf8("/runaway0"))
            .build();
    for (var member : running()) {
      if (!acknowledged.stream()
          .allMatch(requireNonNull(member.store()).view().current()::contains)) {
        throw Property.KEYS_KEPT.violation(member + " has lost a key");
      }
    }
    for (var member : running()) {
      String key = "/runaway/last-" + member;
      awaitLiveness(
          Property.WRITES_RESUME,
          member + " accepts no write after the cleanup",
          () -> {
            var kv = guarded(member).kv;
            if (inFlight.getOrDefault(kv, 0) == 0) {
              var _ = kv.deleteRange(cleanup);
              compactAsKubernetes(kv);
              write(kv, key, QUOTA / 100);
            }
            return acknowledged.contains(copyFromUtf8(key));
          });
    }
    super.stopClients();
  }

  static List<Mutation> mutations() {
    return Stream.of(
            Mutation.of(
                "NOSPACE never ends under Kubernetes",
                Property.WRITES_RESUME,
                "sampo.service.space.Compactor",
                "? Mandate.KUBERNETES",
                "? Mandate.NONE"),
            Mutation.of(
                "a runaway costs other prefixes their new keys",
                Property.ONLY_RUNAWAYS_LIMITED,
                "sampo.service.space.PrefixLimits",
                "key.startsWith(prefix)",
                "true"))
        .map(one -> one.in(Focus.SPACE))
        .toList();
  }

  /// These clients are not in the history.
  @Override
  void check() {}
}
