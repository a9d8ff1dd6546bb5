package sampo.node.observe;

import actors.RaftStatus;
import actors.exchange.Exchange;
import actors.exchange.ReportProtocol;
import actors.exchange.ReportProtocol.ReportQuestion;
import actors.peers.RemotePeers;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import sampo.api.dashboard.Reports;
import sampo.components.MemberActors;
import sampo.components.MemberComponents;
import sampo.config.SampoVersion;
import sampo.monitoring.insight.LastRecovery;
import sampo.monitoring.metrics.ProcessMetrics;
import sampo.peerport.PeerTraffic;
import sampo.raft.MemberId;
import sampo.util.threads.Worker;

/// The report of a member about itself on the web pages of all members: its role, its progress, its
/// sizes, and the elections that it has seen. Exchanges all reports of the members.
public final class MemberReport implements AutoCloseable {

  private final MemberComponents parts;
  private final MemberActors actors;
  private final Worker reader;
  private final long started;

  private MemberReport(MemberComponents parts, MemberActors actors) {
    this.parts = parts;
    this.actors = actors;
    this.reader = Worker.start("reports", parts.time());
    this.started = parts.time().nanoTime();
  }

  /// Adds the report `member`, and exchanges all reports with the other members.
  public static MemberReport exchange(MemberComponents parts, MemberActors actors) {
    var memberReport = new MemberReport(parts, actors);
    var reports = parts.instruments().reports();
    reports.with("member", Reports.Readers.USERS, memberReport::json);
    var self = parts.settings().memberId();
    var exchange =
        Exchange.start(
            actors.system(),
            ReportProtocol.PATH,
            null,
            new Exchange.Context<>(
                self,
                member -> parts.peers().isPeer(member, self),
                RemotePeers.of(actors.system(), parts.peers(), ReportProtocol.PATH),
                new ReportProtocol(reports::json),
                memberReport.reader,
                parts.replies()::newPositiveId));
    reports.askOthers((member, report) -> {
      var answer = new CompletableFuture<ByteString>();
      exchange.tell(
          new Exchange.Ask<>(
              new MemberId(member), id -> new ReportQuestion(self, id, report), answer));
      return answer;
    });
    return memberReport;
  }

  @Override
  public void close() {
    reader.close();
  }

  private JsonObject json() {
    var status = parts.status().status();
    var json = new JsonObject();
    json.addProperty("time", parts.time().millis());
    json.addProperty(
        "uptimeSeconds", Duration.ofNanos(parts.time().nanoTime() - started).toSeconds());
    json.addProperty("sampoVersion", SampoVersion.CURRENT);
    json.addProperty("role", role(status));
    json.addProperty("term", status.term());
    json.addProperty("leader", hex(status.leader()));
    json.addProperty("commitIndex", status.commitIndex());
    json.addProperty("appliedIndex", status.lastApplied());
    json.addProperty("revision", parts.state().store().view().revision());
    json.addProperty("cluster", Long.toHexString(parts.settings().initialCluster().clusterId()));
    json.addProperty("token", parts.settings().initialCluster().token());
    LastRecovery.of(parts.state().store().lineage())
        .ifPresent(last -> {
          json.addProperty("recovery", last.text());
          json.addProperty("recoveryMillis", last.millis());
        });
    addSizes(json);
    json.addProperty("lostData", parts.status().hasLostData());
    json.add("certificates", certificates());
    var errors = new JsonArray();
    parts.state().alarms().raised().forEach(alarm -> errors.add("alarm " + alarm.getAlarm()));
    Optional.ofNullable(parts.withdrawal().cause())
        .ifPresent(cause -> errors.add("withdrawn: " + cause.text()));
    parts.status().errors().forEach(errors::add);
    json.add("errors", errors);
    json.add("roundTrips", roundTrips());
    json.add("elections", elections());
    json.add("outages", outages());
    json.add("transfers", actors.transfers().json());
    addCauses(json);
    return json;
  }

  private static String role(RaftStatus status) {
    return status.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static @Nullable String hex(@Nullable MemberId member) {
    return member == null ? null : Long.toHexString(member.value());
  }

  private void addSizes(JsonObject json) {
    var heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    json.addProperty("bytesInUse", parts.state().store().view().liveBytes());
    json.addProperty("bytesOnDisk", parts.bytesOnDisk());
    json.addProperty("quota", parts.config().quota());
    json.addProperty("indexBytes", parts.indexBytes());
    json.addProperty("indexLimit", parts.config().memory().indexLimit());
    json.addProperty("heapBytes", heap.getUsed());
    json.addProperty("heapLimit", heap.getMax());
    json.addProperty("residentBytes", ProcessMetrics.residentBytes());
  }

  /// The ends of the member's certificates or their CAs in milliseconds since 1970, by the side
  /// that sees them. A peer secret has no end.
  private JsonObject certificates() {
    var json = new JsonObject();
    boolean hasSecret = !parts.certificates().secretFingerprints().isEmpty();
    for (var side : hasSecret ? List.of("client") : List.of("client", "peer")) {
      parts
          .instruments()
          .registry()
          .value("sampo_%s_certificate_expiry_seconds".formatted(side))
          .ifPresent(left -> json.addProperty(side, parts.time().millis() + (long) (left * 1000)));
    }
    return json;
  }

  /// The latest round trips to the others in microseconds. Only a leader measures them.
  private JsonObject roundTrips() {
    var json = new JsonObject();
    PeerTraffic.of(actors.system())
        .latestRoundTrips()
        .forEach((member, time) -> json.addProperty(hex(member), time.toNanos() / 1000));
    return json;
  }

  /// The reasons why this member has started terms and has given them up, by term.
  private void addCauses(JsonObject json) {
    var stood = new JsonObject();
    var resigned = new JsonObject();
    for (var one : parts.status().causes()) {
      (one.cause().startsTerm() ? stood : resigned)
          .addProperty(Long.toString(one.term()), one.cause().name());
    }
    json.add("stood", stood);
    json.add("resigned", resigned);
  }

  private JsonArray outages() {
    long now = parts.time().nanoTime();
    long millis = parts.time().millis();
    var all = new JsonArray();
    for (var outage : parts.leaderHistory().outages()) {
      var json = new JsonObject();
      json.addProperty("time", millis - Duration.ofNanos(now - outage.sinceNanos()).toMillis());
      json.addProperty("millis", outage.duration().toMillis());
      json.addProperty("ended", outage.hasEnded());
      all.add(json);
    }
    return all;
  }

  private JsonArray elections() {
    long now = parts.time().nanoTime();
    long millis = parts.time().millis();
    var all = new JsonArray();
    for (var change : parts.leaderHistory().changes()) {
      var json = new JsonObject();
      json.addProperty("time", millis - Duration.ofNanos(now - change.nanos()).toMillis());
      json.addProperty("term", change.term());
      json.addProperty("from", hex(change.from()));
      json.addProperty("to", hex(change.to()));
      all.add(json);
    }
    return all;
  }
}
