package sampo.service;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.raft.MemberId;
import sampo.state.integrity.Agreement;
import sampo.state.mvcc.KeyHash;

/// Detects members whose stores differ from the others, and raises the CORRUPT alarm. Only the
/// leader does this, except after a refused entry.
///
/// One difference is not enough, because the alarm makes a member replace its store, or blocks all
/// writes of the cluster:
///
/// 1. The leader compares the hashes of the stores ([#compareStores]), or of the stores as they
///    were after past compactions ([#compareCompactions]).
/// 2. If hashes differ, it compares the current stores again, up to [#ATTEMPTS] times.
/// 3. If they differ again, it raises the alarm. If all members agree now, it raises none.
/// 4. If the second comparison is inconclusive, for example because peers do not respond, a
///    difference after another compaction confirms the first one.
///
/// The alarm names the members that contradict a majority. Each of them replaces its store, then
/// ends its alarm ([#reviewOwnAlarm]), while the others go on. Without a majority the alarm names
/// member 0, and blocks all writes until an operator decides. Not thread-safe.
public final class CorruptionWatch {

  /// Access to the alarms of the cluster.
  ///
  /// @param leads whether this member is the leader
  /// @param namesThisMember whether an alarm says that the store of this member is damaged
  /// @param raised the alarms that are on
  /// @param propose proposes a change of the alarms that members raise
  public record Alarms(
      BooleanSupplier leads,
      BooleanSupplier namesThisMember,
      Supplier<List<AlarmMember>> raised,
      Function<AlarmRequest, CompletableFuture<?>> propose) {}

  private static final Logger LOGGER = LoggerFactory.getLogger(CorruptionWatch.class);

  /// The most comparisons that are made to confirm a difference.
  private static final int ATTEMPTS = 3;

  private final Comparison comparison;
  private final Alarms alarms;
  private final Duration timeout;

  /// The revision of the latest compaction for which all members agreed.
  private long agreedUpTo;

  /// The revision of the compaction whose difference could not be confirmed yet; 0 if there is
  /// none.
  private long suspected;

  /// The index of the last refused entry after which the stores were compared.
  private long comparedRefusal;

  /// @param timeout how long to wait for responses, and for the alarm to be applied
  public CorruptionWatch(Comparison comparison, Alarms alarms, Duration timeout) {
    this.comparison = comparison;
    this.alarms = alarms;
    this.timeout = timeout;
  }

  /// Compares the current stores, if this member is the leader (`--corrupt-check-time`).
  public void compareStores() throws InterruptedException {
    if (alarms.leads().getAsBoolean() && compareCurrent() instanceof Agreement.Differ differ) {
      confirm(differ, 0);
    }
  }

  /// Compares the current stores if this member has refused an entry because of a bug since the
  /// last call. All members should have refused it. If some have applied it, the alarm names those
  /// that contradict a majority. Every member does this, because the leader may have applied the
  /// entry.
  public void compareAfterRefusal() throws InterruptedException {
    long refused = comparison.hashes().now(null).lastRefused();
    if (refused == comparedRefusal || isCorrupt()) {
      return;
    }
    switch (compareCurrent()) {
      case Agreement.Differ differ -> confirm(differ, 0);
      case Agreement.Alike alike when alike.ofMajority() -> comparedRefusal = refused;
      case Agreement.Alike _ -> {}
    }
  }

  /// Compares the store of this member with the others if an alarm says that it is damaged. Ends
  /// the alarm if the store agrees with a majority.
  ///
  /// @return whether the store contradicts a majority, so that it must be replaced
  public boolean reviewOwnAlarm() throws InterruptedException {
    if (!alarms.namesThisMember().getAsBoolean()) {
      return false;
    }
    return switch (compareCurrent()) {
      case Agreement.Alike alike when alike.ofMajority() -> {
        propose(AlarmAction.DEACTIVATE, corrupt(comparison.self()));
        yield false;
      }
      case Agreement.Alike _ -> false;
      case Agreement.Differ differ -> differ.minority().contains(comparison.self());
    };
  }

  private static AlarmMember corrupt(MemberId member) {
    return AlarmMember.newBuilder().setMemberID(member.value()).setAlarm(AlarmType.CORRUPT).build();
  }

  /// Compares the hashes that members keep of past compactions, if this member is the leader
  /// (`CompactHashCheck`). Begins with the latest compaction, and stops at the first for which all
  /// members agree.
  public void compareCompactions() throws InterruptedException {
    if (!alarms.leads().getAsBoolean()) {
      return;
    }
    for (KeyHash kept : comparison.hashes().kept()) {
      if (kept.revision() <= agreedUpTo) {
        return;
      }
      switch (comparison.of(kept, timeout, _ -> false)) {
        case Agreement.Alike alike when alike.ofAll() -> {
          agreedUpTo = kept.revision();
          return;
        }
        case Agreement.Alike alike when alike.heard() < alike.members() -> {
          // A member that does not respond will not respond for older compactions either.
          return;
        }
        case Agreement.Alike _ -> {}
        case Agreement.Differ differ -> {
          confirm(differ, kept.revision());
          return;
        }
      }
    }
  }

  /// @param compaction the revision of the compaction whose hashes differed; 0 if the current
  ///   stores differed
  private void confirm(Agreement.Differ first, long compaction) throws InterruptedException {
    LOGGER.warn("the stores of members differ; looking again: {}", first.found());
    for (int i = 0; i < ATTEMPTS; i++) {
      switch (compareCurrent()) {
        case Agreement.Differ again -> {
          raise(again.minority().isEmpty() ? first : again);
          return;
        }
        case Agreement.Alike alike when alike.ofAll() -> {
          LOGGER.warn("the stores of all members agree now; no alarm is raised");
          suspected = 0;
          agreedUpTo = Math.max(agreedUpTo, compaction);
          return;
        }
        case Agreement.Alike _ -> {}
      }
    }
    if (compaction == 0) {
      return;
    }
    if (suspected != 0 && suspected != compaction) {
      raise(first);
    } else {
      suspected = compaction;
    }
  }

  private boolean isCorrupt() {
    return alarms.raised().get().stream().anyMatch(on -> on.getAlarm() == AlarmType.CORRUPT);
  }

  private Agreement.Verdict compareCurrent() throws InterruptedException {
    var verdict = comparison.ofStores(timeout, _ -> false);
    return verdict == null ? new Agreement.Alike(0, 0, Integer.MAX_VALUE) : verdict;
  }

  private void raise(Agreement.Differ verdict) throws InterruptedException {
    suspected = 0;
    Set<MemberId> corrupt = new TreeSet<>(verdict.minority());
    if (corrupt.isEmpty()) {
      corrupt.add(new MemberId(0));
    }
    for (MemberId member : corrupt) {
      AlarmMember alarm = corrupt(member);
      if (!alarms.raised().get().contains(alarm)) {
        LOGGER.error(
            "the data of {} are corrupt: {}",
            member.value() == 0 ? "some member, nobody can tell which," : "member " + member,
            verdict.found());
        propose(AlarmAction.ACTIVATE, alarm);
      }
    }
  }

  private void propose(AlarmAction action, AlarmMember alarm) throws InterruptedException {
    var request =
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(alarm.getMemberID())
            .setAlarm(alarm.getAlarm())
            .build();
    try {
      alarms.propose().apply(request).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      LOGGER.warn(
          "the alarm could not be changed; the next check tries it again: {}", failed.toString());
    }
  }
}
