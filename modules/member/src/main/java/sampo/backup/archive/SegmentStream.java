package sampo.backup.archive;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.SequenceInputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.SegmentReader.Item;
import sampo.backup.archive.SegmentReader.Part;
import sampo.backup.destination.Destination;

/// Reads the records of consecutive segments, and downloads the beginnings of the next files
/// meanwhile. If the member has merged a segment since the listing, it is read from the merged one.
final class SegmentStream implements Closeable {

  static final int PARALLEL_READS = 8;
  private static final int AHEAD_BYTES = 2 << 20;

  private record Download(Segment segment, Future<InputStream> file) {}

  private final Destination destination;
  private final Owner owner;
  private final int total;
  private final Deque<Segment> waiting;
  private final Deque<Download> ahead = new ArrayDeque<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /// The hashes of the segments that are not read yet.
  private final Set<Long> unread = new HashSet<>();

  private @Nullable SegmentReader reader;

  /// The segment for which [#reader] reads a merged one; null if it reads a listed one.
  private @Nullable Segment replaced;

  private boolean isSkipping;

  SegmentStream(Destination destination, Owner owner, List<Segment> segments) {
    this.destination = destination;
    this.owner = owner;
    this.total = segments.size();
    this.waiting = new ArrayDeque<>(segments);
    segments.forEach(segment -> unread.add(segment.hash()));
  }

  /// The fraction of the segments that is read.
  double progress() {
    return 1 - (waiting.size() + ahead.size()) / (double) Math.max(1, total);
  }

  /// The next record; null at the end.
  @Nullable Item next() throws IOException {
    while (true) {
      if (reader == null) {
        reader = openNext();
      }
      if (reader == null) {
        return null;
      }
      Item item = reader.next();
      if (item instanceof Part(Segment part)) {
        isSkipping = !unread.remove(part.hash()) && replaced != null;
      }
      if (item == null) {
        reader.close();
        reader = null;
        if (replaced != null && unread.contains(replaced.hash())) {
          throw missing(replaced);
        }
      } else if (!isSkipping) {
        return item;
      }
    }
  }

  private @Nullable SegmentReader openNext() throws IOException {
    replaced = null;
    while (true) {
      while (ahead.size() < PARALLEL_READS && !waiting.isEmpty()) {
        Segment next = waiting.remove();
        if (unread.contains(next.hash())) {
          ahead.add(new Download(next, threads.submit(() -> download(next))));
        }
      }
      Download first = ahead.poll();
      if (first == null) {
        return null;
      }
      if (!unread.contains(first.segment.hash())) {
        discard(first);
        continue;
      }
      try {
        return SegmentReader.of(await(first.file), destination, owner, first.segment);
      } catch (NoSuchFileException gone) {
        replaced = first.segment;
        return SegmentReader.open(destination, owner, merged(first.segment));
      }
    }
  }

  private Segment merged(Segment part) throws IOException {
    return MemberFiles.list(destination, owner, false).segments().stream()
        .filter(each -> each.isMerged() && each.hasPart(part))
        .findFirst()
        .orElseThrow(() -> missing(part));
  }

  private IOException missing(Segment segment) {
    return new IOException(
        "%s/%s%s was deleted meanwhile".formatted(destination, owner.directory(), segment.name()));
  }

  private InputStream download(Segment segment) throws IOException {
    InputStream file = destination.read(owner.directory() + segment.name());
    try {
      return new SequenceInputStream(new ByteArrayInputStream(file.readNBytes(AHEAD_BYTES)), file);
    } catch (IOException | RuntimeException failed) {
      try (file) {
        throw failed;
      }
    }
  }

  /// The result of a task that reads files.
  static <T> T await(Future<T> task) throws IOException {
    try {
      return task.get();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
    }
  }

  private static void discard(Download download) throws IOException {
    if (!download.file.cancel(true) && download.file.state() == Future.State.SUCCESS) {
      download.file.resultNow().close();
    }
  }

  @Override
  public void close() throws IOException {
    try (var _ = reader) {
      while (!ahead.isEmpty()) {
        discard(ahead.remove());
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
