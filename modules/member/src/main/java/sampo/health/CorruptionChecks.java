package sampo.health;

import actors.Applier;
import actors.exchange.Exchange;
import actors.exchange.HashProtocol;
import actors.peers.RemotePeers;
import com.google.common.collect.Comparators;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.components.MemberActors;
import sampo.components.MemberComponents;
import sampo.config.IntegritySettings;
import sampo.config.IntegritySettings.FeatureGate;
import sampo.config.InvalidSettings;
import sampo.raft.MemberId;
import sampo.service.Comparison;
import sampo.service.CorruptionWatch;
import sampo.service.StartCheck;
import sampo.state.apply.RefusedEntries;
import sampo.state.integrity.StoreHashes;
import sampo.state.integrity.StoreReport;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.Throttle;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;
import sampo.util.threads.Worker;

/// The threads that compare the store of this member with those of its peers.
///
/// One thread computes hashes of this member's store, for peers and after compactions. Another one
/// compares hashes. They are two because the second one waits for the hashes of peers.
public final class CorruptionChecks implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// Time between two looks for a new compaction.
  private static final Duration COMPACTION_INTERVAL = Duration.ofSeconds(1);

  /// Time between two looks for an entry that this member has refused.
  private static final Duration REFUSAL_INTERVAL = Duration.ofSeconds(2);

  /// Time between two looks for an alarm that names this member.
  private static final Duration ALARM_INTERVAL = Duration.ofSeconds(1);

  /// The longest time from a startup, an election or a failure to a check that is due.
  private static final Duration DUE_INTERVAL = Duration.ofMinutes(1);

  private final MemberComponents parts;
  private final StoreHashes hashes;
  private final Worker hashing;
  private final Worker comparing;
  private final ActorRef<Exchange.Message<StoreReport>> exchange;

  private CorruptionChecks(
      MemberComponents parts,
      StoreHashes hashes,
      Worker hashing,
      ActorRef<Exchange.Message<StoreReport>> exchange) {
    this.parts = parts;
    this.hashes = hashes;
    this.hashing = hashing;
    this.comparing = Worker.start("corruption-checks", parts.time());
    this.exchange = exchange;
  }

  /// Starts the actor that exchanges hashes with peers. No comparison begins yet.
  public static CorruptionChecks start(MemberComponents parts, MemberActors actors) {
    var limits = parts.config().file().getConfig("sampo.integrity");
    var hashes = hashes(parts.state().store(), throttle(parts));
    var hashing = Worker.start("store-hashes", parts.time());
    var context =
        new Exchange.Context<>(
            parts.settings().memberId(),
            member -> parts.peers().isPeer(member, parts.settings().memberId()),
            RemotePeers.of(actors.system(), parts.peers(), HashProtocol.PATH),
            new HashProtocol(
                hashes,
                (index, then) ->
                    actors.applier().tell(new Applier.ReadAt(index, List.of(then::run)))),
            hashing,
            parts.replies()::newPositiveId);
    var exchange =
        Exchange.start(
            actors.system(), HashProtocol.PATH, limits.getDuration("retry-interval"), context);
    return new CorruptionChecks(parts, hashes, hashing, exchange);
  }

  private static Throttle throttle(MemberComponents parts) {
    return Throttle.of(parts.config().file().getDouble("sampo.integrity.walk-share"));
  }

  private static StoreHashes hashes(Store store, Throttle throttle) {
    return new StoreHashes(store::view, () -> RefusedEntries.last(store), throttle);
  }

  /// The other members that have a store now. One that was removed, or added and never started,
  /// would count against every majority.
  private Set<MemberId> peers() {
    var status = parts.status().status();
    return parts.peers().named().keySet().stream()
        .filter(member -> !member.equals(status.self()))
        .filter(
            member -> status.voters().contains(member) || parts.state().members().hasJoined(member))
        .collect(Collectors.toSet());
  }

  /// Spares a single member the hashes, which read the whole store.
  private Worker.Task withPeers(Worker.Task check) {
    return () -> {
      if (!peers().isEmpty()) {
        check.run();
      }
    };
  }

  private Comparison comparison(StoreHashes by) {
    return new Comparison(
        new Comparison.Context(
            parts.settings().memberId(), this::peers, by, exchange::tell, parts.time()));
  }

  /// Compares the data that this member starts with.
  ///
  /// @throws InvalidSettings if a majority of the members has other data. The next start replaces
  ///   the store, if that is allowed
  public void checkStart(Path memberDir) throws InterruptedException {
    var store = parts.state().store();
    if (peers().isEmpty() || store.appliedIndex() == 0) {
      return;
    }
    var unthrottled = hashes(store, Throttle.FULL);
    var timeout = parts.config().file().getDuration("sampo.integrity.initial-timeout");
    String found = new StartCheck(comparison(unthrottled), timeout).run();
    if (found != null) {
      replaceStore();
      throw new InvalidSettings(
          ("the data in %s are corrupt: they differ from those of a majority of members (%s);"
                  + " keep a copy, then see docs/operations.md, \"When a member is corrupt\"")
              .formatted(memberDir.resolve("store"), found));
    }
  }

  /// Starts the periodic checks. Only the leader compares stores, except after a refused entry.
  public void startPeriodicChecks(CorruptionWatch.Alarms alarms) {
    var limits = parts.config().file().getConfig("sampo.integrity");
    var scans = limits.getDuration("scan-interval");
    whenDue(
        hashing, "scan", scans, () -> true, () -> parts.state().store().verify(throttle(parts)));
    var watch =
        new CorruptionWatch(comparison(hashes), alarms, limits.getDuration("answer-timeout"));
    every(comparing, ALARM_INTERVAL, ALARM_INTERVAL, () -> reviewOwnAlarm(watch));
    IntegritySettings settings = parts.settings().service().integrity();
    Duration interval = settings.corruptCheckTime();
    whenDue(comparing, "comparison", interval, alarms.leads(), withPeers(watch::compareStores));
    every(comparing, REFUSAL_INTERVAL, REFUSAL_INTERVAL, withPeers(watch::compareAfterRefusal));
    Duration compactions = settings.compactHashCheckTime();
    if (settings.isOn(FeatureGate.CompactHashCheck) && !compactions.isZero()) {
      every(
          hashing,
          Comparators.min(compactions, DUE_INTERVAL),
          COMPACTION_INTERVAL,
          withPeers(hashes::keep));
      BooleanSupplier canCompare = () -> alarms.leads().getAsBoolean() && !hashes.kept().isEmpty();
      whenDue(
          comparing, "compact-hash", compactions, canCompare, withPeers(watch::compareCompactions));
    }
  }

  /// Lets the member start again with another store if its own contradicts a majority.
  private void reviewOwnAlarm(CorruptionWatch watch) throws InterruptedException {
    if (watch.reviewOwnAlarm()) {
      replaceStore();
    }
  }

  /// Ends the member with the reason that its store is wrong. The next start replaces the store.
  private void replaceStore() {
    String what = "the store differs from those of a majority of members";
    parts.state().files().note(new BackendException(what, IoFailure.DAMAGED));
  }

  /// Runs a check once in each interval, however often the member restarts or the leader changes.
  private void whenDue(
      Worker thread, String name, Duration interval, BooleanSupplier canRun, Worker.Task check) {
    Path file = parts.config().memberDir().resolve("last-" + name);
    var due =
        interval.compareTo(DUE_INTERVAL) > 0
            ? new DurableInterval(file, interval, parts.time())
            : null;
    Duration step = Comparators.min(interval, DUE_INTERVAL);
    every(
        thread,
        step,
        step,
        () -> {
          try {
            if (due == null) {
              check.run();
            } else if (canRun.getAsBoolean()) {
              due.runIfDue(check);
            }
          } catch (BackendException reported) {
            LOGGER.debug("the {} of the store has ended: {}", name, reported.getMessage());
          }
        });
  }

  private static void every(Worker thread, Duration first, Duration interval, Worker.Task check) {
    if (!interval.isZero()) {
      var _ = thread.every("the search for damaged data", first, interval, check);
    }
  }

  @Override
  public void close() {
    comparing.close();
    hashing.close();
  }
}
