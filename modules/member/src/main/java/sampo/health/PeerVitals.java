package sampo.health;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pekko.actor.AddressFromURIString;
import sampo.api.dashboard.Reports;
import sampo.peerport.PeerContacts;
import sampo.raft.MemberId;
import sampo.raft.impairment.Vitals;
import sampo.util.threads.Threads;
import sampo.util.time.Time;

/// Collects the [Vitals] of the peers. They travel as a report, so they need no message of their
/// own, and the report `member` of an older release serves in their place. Thread-safe.
final class PeerVitals {

  static final String REPORT = "vitals";

  /// More than two greetings. The member then withdraws before it ends the streams that require a
  /// leader with an error from which clients do not resume.
  private static final Duration SILENCE = Duration.ofMillis(2300);

  /// A report that takes longer has expired when it arrives, whatever the election timeout is:
  /// clients are sent away, and leadership is handed over, only by what is true now.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final int CONNECT_MILLIS = 1000;
  private static final long PROBE_INTERVAL = TimeUnit.SECONDS.toNanos(1);

  private record Probe(long began, CompletableFuture<Boolean> isRejected) {
    boolean isDown() {
      return isRejected.state() == Future.State.SUCCESS && isRejected.resultNow();
    }
  }

  private final Reports reports;
  private final PeerContacts contacts;
  private final Time time;
  private final Map<MemberId, Vitals.Report> latest = new ConcurrentHashMap<>();
  private final Map<MemberId, Probe> probes = new ConcurrentHashMap<>();

  PeerVitals(Reports reports, PeerContacts contacts, Time time) {
    this.reports = reports;
    this.contacts = contacts;
    this.time = time;
  }

  Map<MemberId, Vitals.Report> latest() {
    return Map.copyOf(latest);
  }

  /// Requests new reports, and forgets those of other members.
  ///
  /// @param nanos the present time
  void ask(Collection<MemberId> peers, long nanos) {
    latest.keySet().retainAll(peers);
    for (MemberId peer : peers) {
      var _ =
          request(peer, REPORT)
              .thenCompose(json ->
                  json.isEmpty()
                      ? request(peer, "member")
                      : CompletableFuture.completedFuture(json))
              .thenAccept(json ->
                  latest.merge(
                      peer,
                      new Vitals.Report(parse(json), nanos),
                      (one, other) -> one.askedNanos() - other.askedNanos() > 0 ? one : other));
    }
  }

  private CompletableFuture<ByteString> request(MemberId peer, String report) {
    return time.orTimeout(
        reports.others().ask(peer.value(), report).toCompletableFuture(), TIMEOUT);
  }

  /// The peers from which nothing arrives.
  Set<MemberId> silent(Collection<MemberId> peers) {
    return peers.stream()
        .filter(peer -> contacts.isSilentFor(peer, SILENCE))
        .collect(Collectors.toSet());
  }

  /// The peers that are not silent.
  Set<MemberId> heard(Collection<MemberId> peers) {
    return peers.stream()
        .filter(peer -> !contacts.isSilentFor(peer, SILENCE))
        .collect(Collectors.toSet());
  }

  /// The peers whose process was gone at their probe of the last seconds.
  Set<MemberId> down(long nanos) {
    return probes.entrySet().stream()
        .filter(peer -> nanos - peer.getValue().began < 2 * PROBE_INTERVAL)
        .filter(peer -> peer.getValue().isDown())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /// Finds out whether the process of a peer is gone, unless the peer is heard.
  ///
  /// @param address that of its actor system
  void probe(MemberId peer, String address, long nanos) {
    Probe last = probes.get(peer);
    if (contacts.isSilentFor(peer, SILENCE.dividedBy(2))
        && (last == null || (last.isRejected.isDone() && nanos - last.began >= PROBE_INTERVAL))) {
      var done =
          CompletableFuture.supplyAsync(
              () -> isRejected(address),
              task -> Threads.named("peer-probe").newThread(task).start());
      probes.put(peer, new Probe(nanos, done));
    }
  }

  private static boolean isRejected(String system) {
    var address = AddressFromURIString.parse(system);
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(
          new InetSocketAddress(address.getHost().orElseThrow(), address.getPort().orElseThrow()),
          CONNECT_MILLIS);
      return false;
    } catch (ConnectException rejected) {
      return true;
    } catch (IOException noResponse) {
      return false;
    }
  }

  static JsonObject json(Vitals vitals) {
    var json = new JsonObject();
    MemberId leader = vitals.leader();
    json.addProperty("leader", leader == null ? null : Long.toHexString(leader.value()));
    json.addProperty("commitIndex", vitals.commitIndex());
    json.addProperty("appliedIndex", vitals.appliedIndex());
    json.addProperty("diskStalls", vitals.diskStalls());
    json.addProperty("withdrawn", vitals.isWithdrawn());
    json.addProperty("writeMicros", vitals.writeMicros());
    json.addProperty("priority", vitals.priority());
    json.addProperty("offersToLead", vitals.offersToLead());
    Set<MemberId> heard = vitals.heard();
    if (heard != null) {
      var ids = new JsonArray();
      heard.forEach(peer -> ids.add(Long.toHexString(peer.value())));
      json.add("heard", ids);
    }
    return json;
  }

  static Vitals parse(ByteString report) {
    var json = JsonParser.parseString(report.toStringUtf8()).getAsJsonObject();
    return new Vitals(
        field(json, "leader").map(PeerVitals::memberId).orElse(null),
        field(json, "commitIndex").map(JsonElement::getAsLong).orElse(0L),
        field(json, "appliedIndex").map(JsonElement::getAsLong).orElse(0L),
        field(json, "diskStalls").map(JsonElement::getAsBoolean).orElse(false),
        field(json, "withdrawn").map(JsonElement::getAsBoolean).orElse(false),
        field(json, "writeMicros").map(JsonElement::getAsLong).orElse(0L),
        field(json, "priority").map(JsonElement::getAsInt).orElse(Vitals.DEFAULT_PRIORITY),
        field(json, "offersToLead").map(JsonElement::getAsBoolean).orElse(false),
        json.get("heard") instanceof JsonArray ids
            ? ids.asList().stream().map(PeerVitals::memberId).collect(Collectors.toSet())
            : null);
  }

  private static MemberId memberId(JsonElement hex) {
    return new MemberId(Long.parseUnsignedLong(hex.getAsString(), 16));
  }

  private static Optional<JsonElement> field(JsonObject json, String name) {
    return Optional.ofNullable(json.get(name)).filter(JsonElement::isJsonPrimitive);
  }
}
