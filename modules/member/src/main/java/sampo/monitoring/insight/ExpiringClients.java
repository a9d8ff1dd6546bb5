package sampo.monitoring.insight;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import sampo.tls.ClientChain;
import sampo.util.text.Characters;
import sampo.util.time.Time;

/// The certificates that clients use at a member, by host, so that those which end soon can be
/// named. Only the opening and the closing of a connection cost anything.
///
/// A certificate counts while a connection with it is open, whatever other instances of the client
/// use. After the last one, a member cannot see whether its owner will return. So it counts
///
/// 1. no more, if that name has since connected from the same host with one that ends later;
/// 2. for [#REPLACED], if that was from another host, as for a new pod, or if the old certificate
///    has returned after such a connection before, which shows two instances on one host;
/// 3. otherwise for [#GONE].
///
/// Thread-safe.
public final class ExpiringClients {

  /// Beyond this number, the certificate that ends last is forgotten.
  static final int MOST = 1000;

  static final Duration REPLACED = Duration.ofHours(1);

  /// Longer than the interval of a daily job.
  static final Duration GONE = Duration.ofHours(25);

  /// The time for which other members learn of a connection.
  private static final Duration RECENT = Duration.ofMinutes(1);

  /// Nobody renews such a certificate by hand. Issuers date its beginning back a little.
  private static final Duration DAILY = Duration.ofHours(26);

  private static final Duration WEEK = Duration.ofDays(7);

  private static final int MOST_RECENT = 200;
  private static final int NAME_CHARACTERS = 100;

  /// A client whose certificate ends soon.
  ///
  /// @param endingCa the subject of a CA that ends before the certificate; empty if none does
  /// @param isRoutine whether the certificate is short-lived, and its renewal not yet overdue
  public record Client(
      String name,
      String host,
      Instant expiry,
      String endingCa,
      boolean isOfInit,
      boolean isRoutine) {}

  /// A connection, as members tell each other: a client may return to any of them.
  ///
  /// @param expiryMillis since 1970
  /// @param ageMillis the time since it was opened, so that the clocks need not agree
  public record Sighting(String name, String host, long expiryMillis, long ageMillis) {}

  private enum Renewal {
    NONE,
    ELSEWHERE,
    SAME_HOST
  }

  private record Key(Object chain, String host) {}

  private static final class Use {
    final ClientChain chain;
    final String name;
    final String host;

    /// That of the chain when [#due] was last called, since a CA may be renewed.
    Instant expiry;

    int connections;
    long openedNanos;
    long closedNanos;
    Renewal renewal = Renewal.NONE;
    boolean sharesHost;

    Use(ClientChain chain, String host) {
      this.chain = chain;
      this.name = shortened(chain.name());
      this.host = host;
      this.expiry = chain.expiry();
    }
  }

  private final Time time;
  private final Duration warning;
  private final Map<Key, Use> uses = new ConcurrentHashMap<>();

  /// @param warning the time before its end from which a certificate is reported
  public ExpiringClients(Time time, Duration warning) {
    this.time = time;
    this.warning = warning;
  }

  private static String shortened(String text) {
    var kept = text.codePoints().limit(NAME_CHARACTERS).toArray();
    return Characters.visible(new String(kept, 0, kept.length));
  }

  /// Notes a connection.
  ///
  /// @param id equal for equal chains
  /// @param chain called only for an unknown chain, and without the lock that event loops need
  /// @return to be run once when the connection is closed
  public Runnable opened(Object id, String host, Supplier<ClientChain> chain) {
    var key = new Key(id, host);
    var known = uses.get(key);
    return opened(key, known == null ? new Use(chain.get(), host) : known);
  }

  private synchronized Runnable opened(Key key, Use unlessKnown) {
    var use = uses.computeIfAbsent(key, _ -> unlessKnown);
    use.connections++;
    use.openedNanos = time.nanoTime();
    use.sharesHost |= use.renewal == Renewal.SAME_HOST;
    use.renewal = Renewal.NONE;
    seen(sighting(use));
    if (uses.size() > MOST) {
      forgetOne();
    }
    return () -> closed(use);
  }

  private synchronized void closed(Use use) {
    use.connections--;
    use.closedNanos = time.nanoTime();
  }

  private void forgetOne() {
    var leastUrgent =
        Comparator.comparing((Use use) -> !counts(use))
            .thenComparing(use -> isDaily(use.chain))
            .thenComparing(use -> use.expiry)
            .thenComparing(use -> use.connections == 0);
    uses.values().stream().max(leastUrgent).ifPresent(uses.values()::remove);
  }

  /// Notes a connection at this or another member, which may have a renewed certificate.
  public synchronized void seen(Sighting other) {
    long opened = time.nanoTime() - Duration.ofMillis(other.ageMillis).toNanos();
    for (var use : uses.values()) {
      if (use.renewal != Renewal.SAME_HOST
          && opened - use.openedNanos >= 0
          && use.name.equals(other.name)
          && use.expiry.toEpochMilli() < other.expiryMillis) {
        use.renewal = use.host.equals(other.host) ? Renewal.SAME_HOST : Renewal.ELSEWHERE;
      }
    }
  }

  private Sighting sighting(Use use) {
    return new Sighting(
        use.name, use.host, use.expiry.toEpochMilli(), since(use.openedNanos).toMillis());
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(time.nanoTime() - nanos);
  }

  /// The latest connection of each certificate and host in the last minute, the newest first.
  public synchronized List<Sighting> recent() {
    return uses.values().stream()
        .filter(use -> since(use.openedNanos).compareTo(RECENT) < 0)
        .map(this::sighting)
        .sorted(Comparator.comparingLong(Sighting::ageMillis))
        .limit(MOST_RECENT)
        .toList();
  }

  private boolean counts(Use use) {
    var remembered =
        switch (use.renewal) {
          case NONE -> GONE;
          case ELSEWHERE -> REPLACED;
          case SAME_HOST -> use.sharesHost ? REPLACED : Duration.ZERO;
        };
    return use.connections > 0 || since(use.closedNanos).compareTo(remembered) < 0;
  }

  private static boolean isDaily(ClientChain chain) {
    return !chain.isOfInit() && chain.lifetime().compareTo(DAILY) <= 0;
  }

  /// Automatic issuers renew a certificate after half or two thirds of its life. A connection
  /// outlives many certificates for a day, so only the time at which it was opened tells of those.
  private boolean isRoutine(Use use) {
    if (use.chain.isOfInit() || !use.chain.endingCa().isEmpty()) {
      return false;
    }
    var lifetime = use.chain.lifetime();
    var left = Duration.between(time.instant(), use.expiry);
    return isDaily(use.chain)
        ? left.plus(since(use.openedNanos)).compareTo(lifetime.dividedBy(10)) > 0
        : left.compareTo(WEEK) > 0 && left.compareTo(lifetime.dividedBy(4)) > 0;
  }

  /// The clients whose certificates end soon or have ended, the most urgent first.
  public synchronized List<Client> due() {
    uses.values().forEach(use -> use.expiry = use.chain.expiry());
    var horizon = time.instant().plus(warning);
    return uses.values().stream()
        .filter(use -> counts(use) && use.expiry.isBefore(horizon))
        .map(use ->
            new Client(
                use.name,
                use.host,
                use.expiry,
                shortened(use.chain.endingCa()),
                use.chain.isOfInit(),
                isRoutine(use)))
        .distinct()
        .sorted(
            Comparator.comparing(Client::isRoutine)
                .thenComparing(Client::expiry)
                .thenComparing(Client::name)
                .thenComparing(Client::host))
        .toList();
  }
}
