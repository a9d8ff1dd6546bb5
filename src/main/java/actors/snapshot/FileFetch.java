package actors.snapshot;

import static actors.snapshot.FileTransfer.CHUNK_BYTES;

import actors.snapshot.SnapshotTransfer.Chunk;
import actors.snapshot.SnapshotTransfer.NoSnapshot;
import actors.snapshot.SnapshotTransfer.Probe;
import actors.snapshot.SnapshotTransfer.Progress;
import actors.snapshot.SnapshotTransfer.Reason;
import actors.snapshot.SnapshotTransfer.RequestChunk;
import actors.snapshot.SnapshotTransfer.RequestPieces;
import actors.snapshot.SnapshotTransfer.Rpc;
import actors.snapshot.SnapshotTransfer.Status;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;
import sampo.remoting.OlderReleases;

/// One attempt to fetch the files of a store ([FileTransfer]). It runs on the thread of
/// [SnapshotTransfer.Target], where it may wait for the disk; the actor passes it the responses.
final class FileFetch {

  private static final int REPORTS_PER_SECOND = 10;

  /// The seconds after which a silent member ends the attempt. Its statuses are small, and do not
  /// wait behind chunks, so the bandwidth does not matter.
  private static final int TIMEOUT_SECONDS = 15;

  /// The seconds after which a sender that responds, but whose chunks do not arrive, does so.
  private static final int CHUNK_SECONDS = ChunkWindow.MAX_RETRY_SECONDS + TIMEOUT_SECONDS;

  /// The seconds in which a sender must make its image. Most are for the checkpoint of its index.
  private static final int IMAGE_SECONDS = 600;

  private static final Logger LOGGER = LoggerFactory.getLogger(FileFetch.class);

  private final SnapshotTransfer.Context context;
  private final FileTransfer files;
  private final MemberId leader;
  private final long id;
  private final long second;
  private final BlockingQueue<Rpc> inbox = new ArrayBlockingQueue<>(8 * ChunkWindow.MAX_CHUNKS);

  /// The members that can send files, with their responses to the probe.
  private final Map<MemberId, Status> members = new HashMap<>();

  private volatile boolean isAborted;
  private long fetchedBytes;

  /// Whether the sender has fallen silent or has restarted.
  private boolean isInterrupted;

  /// The sender does not serve this attempt.
  private static final class Rejected extends IOException {
    private static final long serialVersionUID = 1;
    final Reason reason;

    Rejected(MemberId sender, Reason reason) {
      super("member " + sender + " " + reason.text());
      this.reason = reason;
    }
  }

  FileFetch(SnapshotTransfer.Context context, FileTransfer files, MemberId leader, long id) {
    this.context = context;
    this.files = files;
    this.leader = leader;
    this.id = id;
    this.second = files.second().toNanos();
  }

  /// Takes a response, or drops it if too many wait. Thread-safe.
  void add(Rpc response) {
    var _ = inbox.offer(response);
  }

  /// Makes [#run] fail soon. Thread-safe.
  void abort() {
    isAborted = true;
  }

  /// The bytes of files that have arrived in this attempt. To be read after [#run].
  long fetchedBytes() {
    return fetchedBytes;
  }

  /// Whether the network has ended this attempt after it had brought files.
  boolean hasAdvanced() {
    return isInterrupted && fetchedBytes > 0;
  }

  /// Fetches and installs the store.
  ///
  /// @return false if the leader must send rows instead
  /// @throws IOException if the attempt has failed; the message is one line for the operator
  boolean run() throws IOException {
    probe();
    Status ofLeader = members.get(leader);
    if (ofLeader == null) {
      return false;
    }
    for (MemberId sender : senders()) {
      try {
        new From(sender, ofLeader.appliedIndex()).fetch();
        return true;
      } catch (Rejected | FileTransfer.Corrupt failed) {
        // After a restart of the sender, the next attempt resumes with its files.
        if (failed instanceof Rejected rejected
            && (rejected.reason == Reason.UNKNOWN
                || (rejected.reason == Reason.BUSY && sender.equals(leader)))) {
          isInterrupted = rejected.reason == Reason.UNKNOWN;
          throw failed;
        }
        LOGGER.warn("the files of member {} cannot be used: {}", sender, failed.getMessage());
      }
    }
    return false;
  }

  /// Waits for the leader's response, and for one second for those of the others. A slower one
  /// would be a poor sender.
  private void probe() throws IOException {
    Set<MemberId> silent = new HashSet<>(files.members().get());
    silent.add(leader);
    long began = System.nanoTime();
    for (long due = began; !silent.isEmpty(); ) {
      long now = System.nanoTime();
      if (now - began >= second && !silent.contains(leader)) {
        return;
      } else if (now - began >= TIMEOUT_SECONDS * second) {
        throw new IOException("member " + leader + " does not answer");
      } else if (now - due >= 0) {
        silent.forEach(member -> context.peers().tell(member, probeFor(member)));
        due = now + second / REPORTS_PER_SECOND;
      }
      Rpc response = poll(due - now);
      if (response != null && response.transferId() == id) {
        silent.remove(response.from());
        if (response instanceof Status status) {
          members.put(status.from(), status);
        }
      }
    }
  }

  private Rpc probeFor(MemberId member) {
    return files.takesProbe().test(member)
        ? new Probe(context.self(), id)
        : new RequestPieces(context.self(), id, OlderReleases.PROBED_PIECE, 0);
  }

  private List<MemberId> senders() throws IOException {
    MemberId last = files.target().lastSender();
    return members.values().stream()
        .sorted(
            Comparator.comparing((Status one) -> !one.from().equals(last))
                .thenComparing(one -> one.from().equals(leader))
                .thenComparingLong(one -> -one.appliedIndex()))
        .map(Status::from)
        .toList();
  }

  private @Nullable Rpc poll(long nanos) throws IOException {
    try {
      if (!isAborted) {
        return inbox.poll(nanos, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    throw new InterruptedIOException("the member stops");
  }

  /// The transfer from one sender.
  private final class From {
    private final MemberId sender;
    private final long keepAfter;
    private final ChunkWindow window = new ChunkWindow(second);
    private final SnapshotPace pace = new SnapshotPace(files.minRate(), System::nanoTime);
    private final RemainingTime remaining = new RemainingTime();

    /// The sender's first status that names an image; null while it makes one.
    private @Nullable Status image;

    private ByteString listingBytes = ByteString.EMPTY;
    private FileListing listing = new FileListing(0, List.of());
    private FileTransfer.@Nullable Download download;
    private long doneBytes;
    private long totalBytes;

    /// The last sign of life: a status or a chunk.
    private long lastHeard = System.nanoTime();

    private long reportDue = lastHeard;
    private long reports;

    From(MemberId sender, long keepAfter) {
      this.sender = sender;
      this.keepAfter = keepAfter;
    }

    void fetch() throws IOException {
      LOGGER.info("the store is fetched from member {}", sender);
      for (long began = System.nanoTime(); image == null; step(second)) {
        if (System.nanoTime() - began >= IMAGE_SECONDS * second) {
          throw new Rejected(sender, Reason.UNREADABLE);
        }
      }
      request(0, image.listingBytes());
      awaitChunks();
      listing = FileListing.of(listingBytes);
      try (var into = files.target().begin(sender, listing)) {
        download = into;
        for (int number : missing(into)) {
          request(number, listing.files().get(number - 1).size());
        }
        awaitChunks();
        into.install();
      }
      report(true);
    }

    /// The numbers of the files that no earlier attempt has left.
    private List<Integer> missing(FileTransfer.Download into) throws IOException {
      totalBytes = listing.bytes();
      var missing = new ArrayList<Integer>();
      for (int number = 1; number <= listing.files().size(); number++) {
        FileListing.File file = listing.files().get(number - 1);
        if (into.has(file)) {
          doneBytes += file.size();
          step(0);
        } else {
          missing.add(number);
        }
      }
      if (doneBytes > 0) {
        LOGGER.info("the transfer resumes after {} MB", doneBytes / 1_000_000);
      }
      return missing;
    }

    /// Requests all chunks of a file, as fast as window and pace allow.
    private void request(int file, long size) throws IOException {
      long imageId = Objects.requireNonNull(image).imageId();
      long offset = 0;
      do {
        while (window.isFull() || pace.waitNanos() > 0) {
          step(window.isFull() ? second : pace.waitNanos());
        }
        var request = new RequestChunk(context.self(), imageId, file, offset);
        int bytes = (int) Math.min(CHUNK_BYTES, size - offset);
        window.add(request, bytes, System.nanoTime());
        pace.sent(bytes);
        context.peers().tell(sender, request);
        offset += CHUNK_BYTES;
      } while (offset < size);
    }

    private void awaitChunks() throws IOException {
      while (!window.isEmpty()) {
        step(second);
      }
    }

    /// Does what is due, and handles the next response if it comes within some nanoseconds.
    private void step(long nanos) throws IOException {
      long now = System.nanoTime();
      if (now - reportDue >= 0) {
        reportDue = now + second / REPORTS_PER_SECOND;
        report(false);
      }
      // Responses that wait show that this thread was slow, and not the sender.
      if (inbox.isEmpty()) {
        if (now - lastHeard >= TIMEOUT_SECONDS * second
            || window.silence(now) >= CHUNK_SECONDS * second) {
          isInterrupted = true;
          throw new IOException("member " + sender + " does not answer");
        }
        window.retries(now).forEach(request -> context.peers().tell(sender, request));
      }
      switch (poll(Math.min(nanos, reportDue - now))) {
        case Status status when status.transferId() == id -> onStatus(status);
        case Chunk chunk when chunk.from().equals(sender) -> onChunk(chunk);
        case NoSnapshot none when isOfSender(none) -> throw new Rejected(sender, none.reason());
        case null, default -> {}
      }
    }

    private boolean isOfSender(NoSnapshot none) {
      return none.from().equals(sender)
          && (none.transferId() == id || (image != null && none.transferId() == image.imageId()));
    }

    private void onStatus(Status status) {
      if (status.from().equals(sender) || status.from().equals(leader)) {
        pace.observe(status.from(), status.commits());
      }
      if (status.from().equals(sender)) {
        lastHeard = System.nanoTime();
        image = image == null && status.listingBytes() > 0 ? status : image;
      }
    }

    private void onChunk(Chunk chunk) throws IOException {
      if (!window.take(chunk, System.nanoTime())) {
        return;
      }
      if (download == null) {
        listingBytes = listingBytes.concat(chunk.bytes());
      } else {
        download.write(listing.files().get(chunk.file() - 1), chunk.bytes());
        doneBytes += chunk.bytes().size();
        fetchedBytes += chunk.bytes().size();
        remaining.add(chunk.bytes().size(), System.nanoTime());
      }
      lastHeard = System.nanoTime();
    }

    private void report(boolean isDone) {
      long seconds = remaining.seconds(totalBytes - doneBytes, System.nanoTime());
      var progress =
          new Progress(
              context.self(), id, sender, keepAfter, doneBytes, totalBytes, seconds, isDone);
      files.progress().note(progress);
      members.keySet().forEach(member -> context.peers().tell(member, progress));
      if (++reports % (10 * REPORTS_PER_SECOND) == 0) {
        LOGGER.info(
            "{} MB of the store are fetched, of {} MB; about {} s remain",
            doneBytes / 1_000_000,
            totalBytes / 1_000_000,
            seconds);
      }
    }
  }
}
