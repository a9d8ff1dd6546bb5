package simulation;

import actors.peers.PeerMessage;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.random.RandomGenerator;
import sampo.raft.MemberId;
import sampo.state.mvcc.BackupSource;
import sampo.wire.RaftSerializer;

/// The links between members. Each direction of a link delays, loses, duplicates and reorders
/// messages as the [Weather] says. A direction can be cut, which drops its messages, or held, which
/// queues them until it is released. All links can be slowed, with a round trip and a bandwidth. A
/// direction can also lose only large messages, as with a wrong MTU.
final class SimulatedNetwork {

  private record Link(MemberId from, MemberId to) {}

  private static final int MTU = 1400;

  /// The default of `sampo.raft.peer-silence-timeout`.
  private static final long SILENCE_TIMEOUT = Duration.ofSeconds(3).toNanos();

  private final EventQueue eventQueue;
  private final RandomGenerator random;
  private final Tally tally;
  private final Map<Link, Integer> cuts = new HashMap<>();
  private final Map<Link, Queue<Runnable>> held = new HashMap<>();
  private final Map<Link, Long> lastArrival = new HashMap<>();
  private final Set<Link> everUsed = new HashSet<>();
  private double loss;
  private double duplication;
  private double stragglers;
  private final boolean ordered;
  private final long delay;
  private final long longestStraggle;

  /// The time until which each link is busy with bulk messages.
  private final Map<Link, Long> busyUntil = new HashMap<>();

  /// The links that lose large messages, each with the listener for its lost connections.
  private final Map<Link, Runnable> losingLarge = new HashMap<>();

  /// The links whose bulk connection waits behind a lost message.
  private final Set<Link> blocked = new HashSet<>();

  private long roundTrip;
  private long nanosPerByte;

  SimulatedNetwork(EventQueue eventQueue, Weather weather, RandomGenerator random, Tally tally) {
    this.eventQueue = eventQueue;
    this.random = random;
    this.tally = tally;
    var network = weather.network();
    this.loss = network.loss().share();
    this.duplication = network.duplication().share();
    this.stragglers = network.stragglers().share();
    this.longestStraggle = 2 * weather.settings().electionTimeout().toNanos();
    this.ordered = network.ordered();
    this.delay = network.delay().toNanos();
  }

  /// Slows all links down, until [#heal].
  ///
  /// @param roundTrip in nanoseconds, in addition to the delay of the [Weather]
  void slow(long roundTrip, long nanosPerByte) {
    this.roundTrip = roundTrip;
    this.nanosPerByte = nanosPerByte;
  }

  /// Sends a message between members. On a slow link, bulk messages need time for their bytes and
  /// arrive in order. The others pass them, as they do on a connection of their own.
  void send(PeerMessage message, Runnable arrival) {
    var link = new Link(message.body().from(), message.to());
    if (message.body() instanceof PeerMessage.Bulk && isBlocked(link, message)) {
      tally.add("messages lost to a wrong MTU");
    } else if (roundTrip == 0) {
      send(link.from(), link.to(), arrival);
    } else if (cuts.getOrDefault(link, 0) == 0) {
      long sent = eventQueue.now();
      if (message.body() instanceof PeerMessage.Bulk) {
        long nanos = nanosPerByte * new RaftSerializer().toBinary(message).length;
        sent = Math.max(sent, busyUntil.getOrDefault(link, 0L)) + nanos;
        busyUntil.put(link, sent);
      }
      eventQueue.after(sent - eventQueue.now() + roundTrip / 2, arrival);
    }
  }

  /// Lets one direction of a link lose large messages, until [#heal]. As with TCP, the bulk
  /// messages behind such a one are lost too, until the kernel gives the connection up.
  void loseLarge(MemberId from, MemberId to, Runnable onConnectionLost) {
    losingLarge.put(new Link(from, to), onConnectionLost);
  }

  private boolean isBlocked(Link link, PeerMessage message) {
    var onLost = losingLarge.get(link);
    if (onLost != null
        && new RaftSerializer().toBinary(message).length > MTU
        && blocked.add(link)) {
      eventQueue.after(
          SILENCE_TIMEOUT,
          () -> {
            blocked.remove(link);
            onLost.run();
          });
    }
    return blocked.contains(link);
  }

  /// Whether neither direction of a link is cut.
  boolean connects(MemberId one, MemberId other) {
    return !cuts.containsKey(new Link(one, other)) && !cuts.containsKey(new Link(other, one));
  }

  /// Sends a message of any size.
  ///
  /// @param arrival delivers the message; runs twice if the message is duplicated
  void send(MemberId from, MemberId to, Runnable arrival) {
    var link = new Link(from, to);
    everUsed.add(link);
    if (cuts.getOrDefault(link, 0) > 0 || random.nextDouble() < loss) {
      tally.add("messages lost");
      return;
    }
    var queue = held.get(link);
    if (queue != null) {
      queue.add(arrival);
      tally.add("messages held");
      return;
    }
    travel(link, arrival);
    if (random.nextDouble() < duplication) {
      tally.add("messages duplicated");
      travel(link, arrival);
    }
  }

  private void travel(Link link, Runnable deliver) {
    var arrival = eventQueue.now() + delay / 2 + Chance.exponential(delay / 2 + 1, random);
    if (random.nextDouble() < stragglers) {
      tally.add("messages straggling");
      arrival += random.nextLong(longestStraggle);
    }
    if (ordered) {
      arrival = Math.max(arrival, lastArrival.getOrDefault(link, 0L));
      lastArrival.put(link, arrival);
    }
    eventQueue.after(
        arrival - eventQueue.now(),
        () -> {
          if (cuts.getOrDefault(link, 0) == 0) {
            deliver.run();
          }
        });
  }

  /// Cuts one direction of a link. Cuts are counted: a link that was cut twice is mended twice.
  void cut(MemberId from, MemberId to) {
    cuts.merge(new Link(from, to), 1, Integer::sum);
  }

  void mend(MemberId from, MemberId to) {
    cuts.computeIfPresent(new Link(from, to), (_, count) -> count > 1 ? count - 1 : null);
  }

  /// Queues all further messages of one direction of a link.
  void hold(MemberId from, MemberId to) {
    held.putIfAbsent(new Link(from, to), new ArrayDeque<>());
  }

  /// Releases the oldest held message of a link; there must be one.
  void releaseOne(MemberId from, MemberId to) {
    var link = new Link(from, to);
    travel(link, held.getOrDefault(link, new ArrayDeque<>()).remove());
  }

  /// Releases all held messages of a link, and holds no further ones.
  void release(MemberId from, MemberId to) {
    var link = new Link(from, to);
    var queue = held.remove(link);
    if (queue != null) {
      queue.forEach(arrival -> travel(link, arrival));
    }
  }

  /// From now on messages are neither lost nor duplicated nor stragglers, and no link is cut, held
  /// or slow.
  void heal() {
    roundTrip = 0;
    loss = 0;
    duplication = 0;
    stragglers = 0;
    cuts.clear();
    losingLarge.clear();
    for (var link : everUsed.stream().sorted(SimulatedNetwork::byMembers).toList()) {
      release(link.from(), link.to());
    }
  }

  private static int byMembers(Link one, Link two) {
    var byFrom = one.from().compareTo(two.from());
    return byFrom != 0 ? byFrom : one.to().compareTo(two.to());
  }

  /// The bytes in which a store is transferred.
  static byte[] bytesOf(BackupSource backup) {
    var bytes = new ByteArrayOutputStream();
    try (backup) {
      for (byte[] next = backup.next(); next != null; next = backup.next()) {
        bytes.writeBytes(next);
      }
    }
    return bytes.toByteArray();
  }
}
