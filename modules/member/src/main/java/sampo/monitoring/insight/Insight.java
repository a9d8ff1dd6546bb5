package sampo.monitoring.insight;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.monitoring.audit.AuditLog;
import sampo.monitoring.audit.AuditedRequest;

/// The load of a member: the requests of its clients by kind, prefix and client, and the slowest of
/// them. Every request counts; nothing is sampled.
///
/// Thread-safe.
public final class Insight {

  /// The time after which older load counts less. Also the distance of two points of the history.
  public static final Duration STEP = Duration.ofSeconds(10);

  /// The heaviest causes that are reported.
  private static final int REPORTED = 100;

  private final boolean counts;
  private final BooleanSupplier isLeader;
  private final AuditLog audit;
  private final JournalTimes journal = new JournalTimes();
  private final Map<String, KindTimes> kinds = new HashMap<>();
  private final HeavyHitters<ByteString, Work> prefixes = new HeavyHitters<>(Work::new);
  private final HeavyHitters<Origin, Work> clients = new HeavyHitters<>(Work::new);
  private final SlowRequests slow = new SlowRequests();
  private final Growth growth = new Growth();
  private Stages total = Stages.NONE;
  private long stepBegan = System.nanoTime();

  /// The host and user by which clients are counted, however many connections they open.
  private record Origin(Object host, String user) {}

  private Insight(boolean counts, BooleanSupplier isLeader, AuditLog audit) {
    this.audit = audit;
    this.counts = counts;
    this.isLeader = isLeader;
  }

  /// @param counts whether requests count as load
  /// @param isLeader whether this member leads, so that the writes to its log begin the replication
  /// @param audit records the requests that its settings choose
  public static Insight of(boolean counts, BooleanSupplier isLeader, AuditLog audit) {
    return new Insight(counts, isLeader, audit);
  }

  /// Observes nothing.
  public static Insight off() {
    return new Insight(false, () -> false, AuditLog.off());
  }

  /// The writes of the log, to be told about each.
  public JournalTimes journal() {
    return journal;
  }

  /// The audit log.
  public AuditLog audit() {
    return audit;
  }

  /// Whether requests count as load.
  public boolean counts() {
    return counts;
  }

  /// Whether requests are observed, to be counted or recorded.
  public boolean isOn() {
    return counts || audit.isOn();
  }

  /// Begins to observe a request.
  ///
  /// @param kind the name of its gRPC method, such as `Put`
  /// @param began when it has arrived, as [System#nanoTime]
  /// @param waits whether it waits for other clients, so that it is no load and only recorded
  public Trace begin(
      String kind,
      Message request,
      @Nullable AuditedRequest audited,
      Trace.Client client,
      int receivedBytes,
      long began,
      boolean waits) {
    var entry =
        audited == null ? null : audit.begin(kind, audited, client.user(), client.toString());
    return new Trace(
        this, kind, TouchedKeys.of(request), client, receivedBytes, began, counts && !waits, entry);
  }

  /// The part of the time between `taken` and `served` in which an entry waited for this disk. At a
  /// leader that includes the wait for earlier writes; at other members the entry arrives later.
  long onDisk(long index, long taken, long served) {
    var write = journal.of(index);
    if (write == JournalTimes.Write.UNKNOWN) {
      return 0;
    }
    long from = isLeader.getAsBoolean() ? taken : Math.max(taken, write.began());
    return Math.clamp(write.durable() - from, 0, served - taken);
  }

  synchronized void ended(Trace trace, boolean failed, int sentBytes, Stages stages) {
    var client = trace.client();
    var keys = trace.keys();
    boolean writes = keys != null && keys.writes();
    kinds.computeIfAbsent(trace.kind(), _ -> new KindTimes()).add(stages.total(), failed);
    if (keys != null) {
      prefixes
          .of(KeyPrefix.of(keys.key()))
          .add(writes, failed, trace.receivedBytes(), sentBytes, stages.apply());
    }
    var load = clients.of(new Origin(client.host(), client.user()));
    load.add(writes, failed, trace.receivedBytes(), sentBytes, stages.apply());
    load.by(client.port(), (long) trace.receivedBytes() + sentBytes);
    slow.add(trace, stages);
    total = total.plus(stages);
  }

  /// Ends a step. To be called every [#STEP].
  ///
  /// @param keys counts the keys that begin with a prefix
  public void next(ToLongFunction<ByteString> keys) {
    List<ByteString> written;
    synchronized (this) {
      stepBegan = System.nanoTime();
      kinds.values().forEach(KindTimes::next);
      prefixes.decay();
      clients.decay();
      slow.next();
      written =
          prefixes.heaviest(REPORTED).stream()
              .filter(prefix -> prefix.getValue().writes() > 0)
              .map(Map.Entry::getKey)
              .toList();
    }
    synchronized (growth) {
      growth.count(written, keys);
    }
  }

  /// The prefixes whose keys only become more, the fastest first.
  public List<Growth.Growing> growing() {
    synchronized (growth) {
      return growth.growing();
    }
  }

  /// The prefix by which the load of keys is counted.
  public static ByteString prefixOf(KeyRange keys) {
    return KeyPrefix.of(
        switch (keys) {
          case KeyRange.OneKey(var key) -> key;
          case KeyRange.Span(var from, var to) ->
              KeyPrefix.common(from, to == null ? KeyRange.ZERO_BYTE : to);
        });
  }

  /// The requests per second of some kinds in this step.
  public synchronized double perSecond(String... names) {
    return latest(names).getTotalCount() / (double) STEP.toSeconds();
  }

  /// The time that 99 % of the requests of some kinds in this step have not exceeded; 0 if there
  /// were none.
  public synchronized double p99Micros(String... names) {
    var all = latest(names);
    return all.getTotalCount() == 0 ? 0 : all.getValueAtPercentile(99);
  }

  private Histogram latest(String... names) {
    var all = KindTimes.none();
    for (var name : names) {
      var known = kinds.get(name);
      if (known != null) {
        all.add(known.latest());
      }
    }
    return all;
  }

  /// The load of the last minute, and the slow requests of the last minutes.
  ///
  /// @param watchers the number of watchers by prefix
  public synchronized Load load(
      String member, long now, Map<ByteString, Integer> watchers, List<Load.Delay> delays) {
    var inStep = Duration.ofNanos(System.nanoTime() - stepBegan);
    return new Load(
        member,
        now,
        kinds.entrySet().stream()
            .map(kind -> Load.Kind.of(kind.getKey(), kind.getValue(), inStep))
            .filter(kind -> kind.count() > 0)
            .toList(),
        slow.slowest(),
        prefixes(watchers),
        clients(),
        delays);
  }

  /// The heaviest prefixes.
  ///
  /// @param watchers the number of watchers by prefix
  public synchronized List<Load.Prefix> prefixes(Map<ByteString, Integer> watchers) {
    return prefixes.heaviest(REPORTED).stream()
        .map(one -> Load.Prefix.of(one.getKey(), one.getValue(), watchers))
        .toList();
  }

  /// The heaviest clients, with the port of the connection that has most of their load.
  public List<Load.Client> clients() {
    return clients(Work::connection);
  }

  /// The heaviest clients without ports, so that their names stay the same.
  public List<Load.Client> hosts() {
    return clients(_ -> 0);
  }

  private synchronized List<Load.Client> clients(ToIntFunction<Work> port) {
    return clients.heaviest(REPORTED).stream()
        .map(one -> {
          var origin = one.getKey();
          int shown = port.applyAsInt(one.getValue());
          return Load.Client.of(origin.host, shown, origin.user, one.getValue());
        })
        .toList();
  }

  /// The time that all requests together have spent in each stage since the start, in seconds.
  public synchronized Map<String, Double> stageSeconds() {
    return Map.of(
        "queue", total.queue() / 1e9,
        "disk", total.disk() / 1e9,
        "replication", total.replication() / 1e9,
        "apply", total.apply() / 1e9,
        "send", total.send() / 1e9);
  }
}
