package sampo.components;

import actors.Applier;
import actors.Guardian;
import actors.Raft;
import actors.peers.RemotePeers;
import actors.snapshot.CommitLatency;
import actors.snapshot.FileTransfer;
import actors.snapshot.SnapshotPace;
import actors.snapshot.SnapshotTransfer;
import actors.snapshot.SnapshotTransfer.Progress;
import actors.snapshot.Transfers;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.typesafe.config.Config;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import sampo.datadir.ReceivedStore;
import sampo.datadir.SentFiles;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.MemberId;
import sampo.remoting.Capability;
import sampo.state.mvcc.View;

/// Connects [SnapshotTransfer] to the store, the log, the data directory and the metrics.
public final class StoreTransfers implements AutoCloseable {

  private final MemberComponents parts;
  private final Transfers progress = new Transfers();
  private final SentFiles sent;
  private final ActorRef<SnapshotTransfer.Message> actor;

  /// Starts the actor.
  StoreTransfers(
      MemberComponents parts,
      ActorSystem<?> system,
      Guardian.Started actors,
      ReceivedStore received,
      CommitLatency commits) {
    this.parts = parts;
    Consumer<Consumer<View>> afterSync = task -> actors.applier().tell(new Applier.Sync(task));
    this.sent = new SentFiles(parts.config().memberDir(), afterSync, parts.time());
    var file = parts.config().file();
    var store = parts.state().store();
    MemberId self = parts.settings().memberId();
    long minRate = minRate(file);
    var files =
        new FileTransfer(
            () -> parts.peers().othersThan(self),
            member -> parts.peers().supports(member, Capability.FILE_PROBE),
            store::appliedIndex,
            commits,
            this::open,
            received.files(file),
            progress,
            minRate,
            Duration.ofSeconds(1));
    var rows = SnapshotPace.ofRows(minRate, self, commits);
    this.actor =
        SnapshotTransfer.start(
            system,
            new SnapshotTransfer.Context(
                self,
                member -> parts.peers().isPeer(member, self),
                RemotePeers.of(system, parts.peers(), SnapshotTransfer.PATH),
                new SecureRandom()::nextLong,
                new SnapshotTransfer.Source(store::snapshot, new KeptLog(actors.raft()), rows),
                received.target(file),
                file.getBoolean("sampo.raft.snapshot-files") ? files : null));
    register(parts.instruments().registry());
  }

  private static long minRate(Config file) {
    return file.getBytes("sampo.raft.busy-snapshot-speed")
        * Runtime.getRuntime().availableProcessors();
  }

  private record KeptLog(ActorRef<Raft.Message> raft) implements SnapshotTransfer.Listener {
    @Override
    public void begins(MemberId to, long appliedIndex) {
      raft.tell(new Raft.SnapshotBegun(to, appliedIndex));
    }

    @Override
    public void ends(MemberId to) {
      raft.tell(new Raft.SnapshotSent(to));
    }
  }

  /// The checksums of a store that differs from the others may all be right.
  private CompletableFuture<FileTransfer.Image> open() {
    return parts.state().alarms().isDamaged(parts.settings().memberId().value())
        ? CompletableFuture.failedFuture(new IOException("the CORRUPT alarm names this member"))
        : sent.open();
  }

  /// Fetches a store, unless one is being fetched.
  void fetch(MemberId leader) {
    actor.tell(new SnapshotTransfer.Fetch(leader));
  }

  private void register(Metrics metrics) {
    gauge(metrics, "received_bytes", "Bytes that it has.", Progress::doneBytes);
    gauge(metrics, "size_bytes", "Size of all files.", Progress::totalBytes);
    gauge(metrics, "remaining_seconds", "Estimated time left.", Progress::remainingSeconds);
  }

  private void gauge(Metrics metrics, String name, String help, ToLongFunction<Progress> value) {
    metrics.gauges(
        "sampo_snapshot_transfer_" + name,
        "For each member that fetches the store of another one: " + help,
        family -> {
          for (Progress one : progress.running()) {
            family.of(
                (double) value.applyAsLong(one), one.sender().toString(), one.from().toString());
          }
        },
        "From",
        "To");
  }

  /// The running transfers of the cluster, for the web page.
  public JsonArray json() {
    var all = new JsonArray();
    for (Progress one : progress.running()) {
      var json = new JsonObject();
      json.addProperty("from", one.sender().toString());
      json.addProperty("to", one.from().toString());
      json.addProperty("receivedBytes", one.doneBytes());
      json.addProperty("sizeBytes", one.totalBytes());
      json.addProperty("remainingSeconds", one.remainingSeconds());
      all.add(json);
    }
    return all;
  }

  @Override
  public void close() {
    sent.close();
  }
}
