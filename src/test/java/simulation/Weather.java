package simulation;

import actors.RaftSettings;
import actors.RaftSettings.FirstElection;
import actors.TestSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import sampo.fixture.EtcdLimits;
import sampo.raft.journal.JournalSettings;
import sampo.service.request.RequestLimits;

/// The conditions of one run: the size and the settings of the cluster, and the faults that it
/// meets. The limits are small, so that code paths that are rare in production are taken here.
///
/// No record here has two components of one type, so that arguments in the wrong order do not
/// compile.
///
/// @param members the number of members
/// @param duration how long the phase with faults takes
record Weather(
    int members,
    RaftSettings settings,
    JournalSettings journal,
    Network network,
    Disk disk,
    Processes processes,
    Faults faults,
    Clients clients,
    Duration duration) {

  /// The links between members.
  ///
  /// @param delay the mean delay of a message
  /// @param ordered whether the messages of a link arrive in the order in which they were sent
  record Network(
      Duration delay, Loss loss, Duplication duplication, Stragglers stragglers, boolean ordered) {

    /// Messages that are lost.
    ///
    /// @param share of all messages, from 0 to 1
    record Loss(double share) {}

    /// Messages that arrive twice.
    ///
    /// @param share of all messages, from 0 to 1
    record Duplication(double share) {}

    /// Messages that are delayed by up to two election timeouts.
    ///
    /// @param share of all messages, from 0 to 1
    record Stragglers(double share) {}
  }

  /// The disks of the members.
  ///
  /// @param sync the mean duration of a write
  record Disk(Duration sync) {}

  /// The processes of the members.
  ///
  /// @param restart the mean time from the end of a process to its restart
  /// @param electionTimeouts the number of different election timeouts that members draw
  /// @param clockDrift the largest deviation of a member's clock from the true time, as a share
  record Processes(Duration restart, int electionTimeouts, double clockDrift) {}

  /// The faults that [Nemesis] injects.
  ///
  /// @param interval the mean time between two faults
  record Faults(Duration interval, Set<Fault> kinds) {}

  /// The clients that read and write keys.
  ///
  /// @param count the number of clients
  /// @param pause the mean time between a response and the next request of a client
  record Clients(int count, Duration pause, Timeout timeout) {

    /// The time after which a client no longer waits for a response.
    record Timeout(Duration duration) {}
  }

  /// The faults that are drawn from all. A lost store is added to some runs afterwards.
  private static final Fault[] USUAL =
      EnumSet.complementOf(EnumSet.of(Fault.LOST_STORE)).toArray(Fault[]::new);

  /// Faults after which a member lacks entries.
  private static final Fault[] AWAY = {Fault.CRASH_OF_ALL, Fault.ISOLATION, Fault.SHORT_TERMS};

  static Weather of(Climate climate, RandomGenerator random) {
    var weather = usual(climate, random);
    if (random.nextInt(4) == 0) {
      weather.faults().kinds().add(Fault.LOST_STORE);
    }
    return weather;
  }

  private static Weather usual(Climate climate, RandomGenerator random) {
    var weather = any(random);
    return switch (climate) {
      case MIXED ->
          switch (random.nextInt(6)) {
            case 0, 1 -> weather.restless(random);
            case 2 -> weather.belated(random);
            case 3 -> weather.forgetful(random);
            default -> weather;
          };
      case RESTLESS -> weather.restless(random);
      case BELATED -> weather.belated(random);
      case FORGETFUL -> weather.forgetful(random);
      case CLEANED -> weather;
    };
  }

  /// With fast disks and small messages, leaders fail while their entries are on some members only.
  /// With slow disks, votes are merged with other writes of the journal.
  private Weather restless(RandomGenerator random) {
    var hasFastDisks = random.nextBoolean();
    var election = settings.electionTimeout();
    return new Weather(
        pick(random, 3, 3, 5),
        TestSettings.withMaxAppendBytes(settings, hasFastDisks ? 50 : 2_000),
        journal,
        new Network(
            network.delay(),
            new Network.Loss(Math.min(network.loss().share(), 0.1)),
            network.duplication(),
            new Network.Stragglers(pick(random, 0, 10, 30) / 100.0),
            network.ordered()),
        new Disk(hasFastDisks ? network.delay().dividedBy(4) : election.dividedBy(10)),
        new Processes(processes.restart(), pick(random, 2, 10), processes.clockDrift()),
        new Faults(
            election, EnumSet.of(Fault.SHORT_TERMS, Fault.CRASHES_OF_VOTERS, pick(random, USUAL))),
        new Clients(members, clients.pause(), new Clients.Timeout(election)),
        duration.multipliedBy(2));
  }

  /// Each few entries are compacted, so that a member which was away for a moment needs a snapshot.
  private Weather forgetful(RandomGenerator random) {
    var election = settings.electionTimeout();
    return new Weather(
        3,
        withFrequentSyncs(settings),
        journal(
            election, pick(random, 1, 2_000), pick(random, 0, 500), 1, pick(random, 1, 1, 1_000)),
        network,
        new Disk(network.delay().dividedBy(pick(random, 1, 4))),
        new Processes(election.dividedBy(pick(random, 1, 4)), 1_000_000, processes.clockDrift()),
        new Faults(
            election.multipliedBy(pick(random, 1, 2)),
            EnumSet.of(
                Fault.CRASH,
                Fault.LOST_STORE,
                Fault.LOST_DISK,
                pick(random, AWAY),
                pick(random, USUAL))),
        clients,
        duration);
  }

  private static RaftSettings withFrequentSyncs(RaftSettings settings) {
    return new RaftSettings(
        settings.heartbeatInterval(),
        settings.electionTimeout(),
        settings.leaderTimeout(),
        settings.firstElection(),
        settings.readRetryInterval(),
        settings.maxHoldBack(),
        settings.maxAppendBytes(),
        settings.maxForwardBytes(),
        settings.maxUncommittedBytes(),
        settings.maxUnappliedBytes(),
        settings.maxRequestBytes(),
        settings.logMemoryBytes(),
        500);
  }

  private Weather belated(RandomGenerator random) {
    var election = settings.electionTimeout();
    return new Weather(
        3,
        settings,
        journal,
        new Network(
            network.delay(),
            new Network.Loss(0),
            network.duplication(),
            new Network.Stragglers(pick(random, 0, 2, 10) / 100.0),
            false),
        disk,
        processes,
        new Faults(election.multipliedBy(4), EnumSet.of(Fault.HELD_UP_LINKS, pick(random, USUAL))),
        new Clients(
            6, clients.pause(), new Clients.Timeout(election.dividedBy(pick(random, 2, 4)))),
        duration.multipliedBy(2));
  }

  private static Weather any(RandomGenerator random) {
    var members = pick(random, 1, 3, 3, 3, 3, 5, 5);
    var heartbeat = Duration.ofMillis(pick(random, 20, 50, 100));
    var election = heartbeat.multipliedBy(pick(random, 4, 10));
    return new Weather(
        members,
        anySettings(heartbeat, election, random),
        journal(
            election,
            pick(random, 1, 200, 100_000),
            pick(random, 0, 500, 10_000),
            pick(random, 1, 500, 100_000),
            pick(random, 1, 500, 5_000, 1_000_000)),
        new Network(
            heartbeat.dividedBy(pick(random, 5, 20, 100)),
            new Network.Loss(pick(random, 0, 0, 2, 10, 30) / 100.0),
            new Network.Duplication(pick(random, 0, 0, 5, 20) / 100.0),
            new Network.Stragglers(pick(random, 0, 0, 0, 5) / 100.0),
            random.nextBoolean()),
        new Disk(heartbeat.dividedBy(pick(random, 2, 10, 100))),
        new Processes(
            election.dividedBy(pick(random, 1, 4, 50)),
            pick(random, 2, 10, 1_000_000),
            pick(random, 0, 0, 5, 20) / 100.0),
        new Faults(election.multipliedBy(pick(random, 1, 2, 5)), someFaults(random)),
        new Clients(
            members * pick(random, 1, 2, 2),
            heartbeat.dividedBy(pick(random, 1, 2, 5)),
            new Clients.Timeout(election.multipliedBy(pick(random, 1, 3)))),
        election.multipliedBy(pick(random, 20, 40)));
  }

  private static RaftSettings anySettings(
      Duration heartbeat, Duration election, RandomGenerator random) {
    return new RaftSettings(
        heartbeat,
        election,
        election,
        random.nextBoolean() ? FirstElection.EARLY : FirstElection.LATE,
        heartbeat.multipliedBy(pick(random, 1, 3)),
        heartbeat.multipliedBy(pick(random, 0, 1, 1, 5)).dividedBy(20),
        pick(random, 50, 200, 2_000, 100_000),
        pick(random, 100, 1_000, 100_000),
        pick(random, 500, 5_000, 1_000_000),
        pick(random, 1_000, 1_000_000),
        1 << 20,
        pick(random, 0, 500, 5_000, 1_000_000),
        pick(random, 500, 2_000, 10_000, 1_000_000));
  }

  /// Conditions without faults, in which only the election timeouts are random.
  ///
  /// @param maxAppendBytes the largest size of the entries of one AppendEntries, in bytes
  static Weather calm(int members, int maxAppendBytes) {
    return calm(members, maxAppendBytes, Duration.ZERO);
  }

  /// As [#calm(int, int)], with a leader that holds messages back.
  static Weather calm(int members, int maxAppendBytes, Duration maxHoldBack) {
    return new Weather(
        members,
        new RaftSettings(
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            FirstElection.EARLY,
            Duration.ofMillis(300),
            maxHoldBack,
            maxAppendBytes,
            1 << 20,
            1 << 20,
            1 << 20,
            1 << 20,
            1 << 20,
            1 << 20),
        journal(Duration.ofSeconds(1), 1 << 20, 1 << 20, 1 << 20, 1 << 20),
        new Network(
            Duration.ofMillis(1),
            new Network.Loss(0),
            new Network.Duplication(0),
            new Network.Stragglers(0),
            true),
        new Disk(Duration.ofMillis(1)),
        new Processes(Duration.ofMillis(1), 1_000_000, 0),
        new Faults(Duration.ofDays(1), EnumSet.noneOf(Fault.class)),
        new Clients(0, Duration.ofSeconds(1), new Clients.Timeout(Duration.ofSeconds(5))),
        Duration.ZERO);
  }

  /// The limits of the members for requests of clients.
  RequestLimits limits() {
    var usual = EtcdLimits.OF_REQUESTS;
    return new RequestLimits(
        usual.maxRequestBytes(),
        usual.maxTxnOps(),
        usual.maxPending(),
        usual.maxQueuedBytes(),
        usual.minProposalWindow(),
        usual.inlineReadKeys(),
        usual.requestTimeout(),
        settings.electionTimeout());
  }

  private static JournalSettings journal(
      Duration stallAfter, int maxEventBytes, long tailBytes, long indexInterval, long keepBytes) {
    return new JournalSettings(
        Path.of("simulated"),
        maxEventBytes,
        tailBytes,
        indexInterval,
        0,
        0,
        keepBytes,
        1,
        stallAfter,
        Duration.ofSeconds(1),
        0,
        0);
  }

  private static int pick(RandomGenerator random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static <T> T pick(RandomGenerator random, T[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  /// Draws few kinds, because runs with all kinds of faults resemble each other.
  private static Set<Fault> someFaults(RandomGenerator random) {
    var chosen = EnumSet.noneOf(Fault.class);
    for (var i = random.nextInt(1, 7); i > 0; i--) {
      chosen.add(pick(random, USUAL));
    }
    return chosen;
  }
}
