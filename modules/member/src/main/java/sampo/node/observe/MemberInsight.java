package sampo.node.observe;

import static java.util.stream.Collectors.toSet;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.lang.management.ManagementFactory;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import sampo.api.dashboard.Reports;
import sampo.api.dashboard.WatcherList;
import sampo.components.MemberComponents;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.health.HealthChecks;
import sampo.health.WaitingMembers;
import sampo.monitoring.insight.Delays;
import sampo.monitoring.insight.Insight;
import sampo.monitoring.insight.LimitedPrefix;
import sampo.monitoring.insight.RecentMetrics;
import sampo.monitoring.metrics.ProcessMetrics;
import sampo.raft.MemberId;
import sampo.state.watch.Hub;

/// The reports of a member about itself: its load, the last hour and its health.
public final class MemberInsight {

  private static final String[] READS = {"Range", "RangeStream"};
  private static final String[] WRITES = {"Put", "DeleteRange", "Txn"};
  private static final String[] ALL = {"Range", "Put", "DeleteRange", "Txn"};

  /// Not needed for the start of a member.
  private static final class Json {
    static final Gson WRITER = new GsonBuilder().disableHtmlEscaping().create();
  }

  private final MemberComponents parts;
  private final Hub hub;
  private final RecentMetrics history;
  private final Delays delays;
  private final HealthChecks health;
  private final PeerHistories copies;
  private final WaitingMembers waiting;

  /// @param hub the watchers of the member
  /// @param members the members of the cluster
  public MemberInsight(
      MemberComponents parts,
      Hub hub,
      Delays delays,
      Supplier<List<Member>> members,
      Supplier<List<LimitedPrefix>> prefixes) {
    this.parts = parts;
    this.hub = hub;
    this.delays = delays;
    this.copies =
        new PeerHistories(
            (id, report) -> parts.instruments().reports().others().ask(id, report),
            id -> parts.leaderHistory().isConnected(new MemberId(id)));
    this.history =
        new RecentMetrics(
            series(parts, hub),
            () -> endStep(members.get()),
            parts.time()::nanoTime,
            parts.time()::millis);
    this.waiting = new WaitingMembers(members, parts.time());
    this.health = new HealthChecks(parts, hub, history, delays, members, waiting, prefixes);
    PrefixMetrics.register(parts.instruments().registry(), prefixes);
    health.register(parts.instruments().registry());
  }

  private static Map<String, DoubleSupplier> series(MemberComponents parts, Hub hub) {
    var insight = parts.insight();
    var store = parts.state().store();
    var status = parts.status();
    var series = new LinkedHashMap<String, DoubleSupplier>();
    if (insight.counts()) {
      series.put("putsPerSecond", () -> insight.perSecond(WRITES));
      series.put("readsPerSecond", () -> insight.perSecond(READS));
      series.put("p99Micros", () -> insight.p99Micros(ALL));
    }
    series.put("diskSyncP99Micros", insight.journal()::takeP99Micros);
    series.put("bytesInUse", () -> store.view().liveBytes());
    series.put("indexBytes", parts::indexBytes);
    series.put("keys", () -> count(parts, KeyRange.ZERO_BYTE, KeyRange.ZERO_BYTE));
    series.put("watchers", hub::watchers);
    series.put("watchLag", hub::maxBacklog);
    series.put("leases", () -> parts.state().leases().all().size());
    series.put(
        "heapBytes", () -> ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    series.put("residentBytes", ProcessMetrics::residentBytes);
    series.put("appliedLag", () -> status.status().commitIndex() - status.status().lastApplied());
    return series;
  }

  private void endStep(List<Member> members) {
    parts.insight().next(this::keysBelow);
    long self = parts.settings().memberId().value();
    copies.step(members.stream().map(Member::getID).filter(id -> id != self).collect(toSet()));
  }

  private long keysBelow(ByteString prefix) {
    return count(parts, prefix, KeyRange.endOfPrefix(prefix));
  }

  private static long count(MemberComponents parts, ByteString from, ByteString end) {
    var keys = RangeRequest.newBuilder().setKey(from).setRangeEnd(end).setCountOnly(true).build();
    return parts.state().store().view().range(keys).getCount();
  }

  /// The other members whose processes wait.
  public WaitingMembers waiting() {
    return waiting;
  }

  /// Takes the next point of the history if it is due, and looks who is delayed.
  public void tick() {
    history.tick();
    if (parts.insight().isOn()) {
      delays.sample();
    }
  }

  /// Adds the reports about the load, the last hour, the health and the watchers. They name keys
  /// and clients.
  public void addTo(Reports reports) {
    reports
        .with("load", Reports.Readers.MONITORS, this::load, MemberInsight::cutKeys)
        .with("history", Reports.Readers.MONITORS, () -> Json.WRITER.toJsonTree(history.hour()))
        .with(PeerHistories.RECENT, Reports.Readers.MONITORS, this::recent)
        .with("copies", Reports.Readers.MONITORS, copies::json)
        .with("counts", Reports.Readers.MONITORS, this::counts)
        .with("growth", Reports.Readers.MONITORS, this::growth)
        .with("health", Reports.Readers.MONITORS, () -> Json.WRITER.toJsonTree(health.report()))
        .with("watchers", Reports.Readers.ROOT, () -> WatcherList.of(hub));
  }

  private JsonObject recent() {
    return PeerHistories.json(history.hour().last(PeerHistories.RECENT_POINTS));
  }

  /// The steady growth per second of what has a limit; nothing while it is not known.
  private JsonObject growth() {
    var json = new JsonObject();
    for (var series : List.of("bytesInUse", "indexBytes")) {
      history.growthPerSecond(series).ifPresent(growth -> json.addProperty(series, growth));
    }
    return json;
  }

  private JsonObject counts() {
    var json = new JsonObject();
    json.addProperty("keys", count(parts, KeyRange.ZERO_BYTE, KeyRange.ZERO_BYTE));
    return json;
  }

  /// Cuts the keys of the slowest requests to the prefixes by which load is counted.
  private static void cutKeys(JsonElement load) {
    for (var slow : load.getAsJsonObject().getAsJsonArray("slowest")) {
      var key = Base64.getDecoder().decode(slow.getAsJsonObject().get("keyBase64").getAsString());
      var prefix = Insight.prefixOf(KeyRange.of(ByteString.copyFrom(key), ByteString.EMPTY));
      slow.getAsJsonObject()
          .addProperty("keyBase64", Base64.getEncoder().encodeToString(prefix.toByteArray()));
    }
  }

  /// A member that does not count says so, because its empty lists would look like no load.
  private JsonObject load() {
    var watchers = new HashMap<ByteString, Integer>();
    hub.forEachRange((keys, count) -> watchers.merge(Insight.prefixOf(keys), count, Integer::sum));
    var insight = parts.insight();
    var load =
        insight.load(parts.settings().name(), parts.time().millis(), watchers, delays.clients());
    var json = Json.WRITER.toJsonTree(load).getAsJsonObject();
    if (!insight.counts()) {
      json.addProperty("uncounted", true);
    }
    return json;
  }
}
