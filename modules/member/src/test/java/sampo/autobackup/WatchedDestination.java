package sampo.autobackup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Upload;

/// A real destination that fails on demand, and counts the requests that a bucket would get.
final class WatchedDestination implements Destination {

  private static final int FILES_PER_LISTING = 1000;

  Destination real;
  long listed;
  boolean isDown;
  boolean rejectsDeletions;

  /// Whether the next commit of a file succeeds, and reports a failure.
  boolean losesResponse;

  /// A member must not read, because it may be unable to decrypt.
  boolean isReadable;

  Duration latency = Duration.ZERO;
  Runnable onRequest = () -> {};
  Consumer<String> onCommit = _ -> {};
  Consumer<String> onDelete = _ -> {};
  final AtomicLong requests = new AtomicLong();

  WatchedDestination(Destination real) {
    this.real = real;
  }

  private Destination request() throws IOException {
    requests.incrementAndGet();
    onRequest.run();
    if (latency.isPositive()) {
      LockSupport.parkNanos(latency.toNanos());
    }
    if (isDown) {
      throw new IOException("the destination is down");
    }
    return real;
  }

  @Override
  public List<Entry> list(String prefix) throws IOException {
    // A bucket has no hidden directory of labels.
    return prefix.startsWith(".") && !isDown ? real.list(prefix) : request().list(prefix);
  }

  @Override
  public List<Entry> listAll(String prefix) throws IOException {
    return listAfter(prefix, "", Integer.MAX_VALUE);
  }

  @Override
  public List<Entry> listAfter(String prefix, String after, int enough) throws IOException {
    List<Entry> files = request().listAfter(prefix, after, enough).stream().limit(enough).toList();
    listed += files.size();
    for (int page = 1; page * FILES_PER_LISTING < files.size(); page++) {
      var _ = request();
    }
    return files;
  }

  @Override
  public InputStream read(String name) throws IOException {
    if (!isReadable) {
      throw new AssertionError("a member reads " + name);
    }
    return request().read(name);
  }

  @Override
  public Optional<Path> inPlace(String name) {
    return Optional.empty();
  }

  @Override
  public Upload create(String name, long expectedBytes) throws IOException {
    Upload upload = request().create(name, expectedBytes);
    return new Upload() {
      @Override
      protected void append(byte[] bytes, int offset, int length) throws IOException {
        upload.write(bytes, offset, length);
      }

      @Override
      protected void complete() throws IOException {
        onCommit.accept(name);
        upload.commit();
        if (losesResponse) {
          losesResponse = false;
          throw new IOException("no response");
        }
      }

      @Override
      protected void release() throws IOException {
        upload.close();
      }
    };
  }

  @Override
  public void delete(String name) throws IOException {
    Destination up = request();
    if (rejectsDeletions) {
      throw new IOException("deletions are denied");
    }
    onDelete.accept(name);
    up.delete(name);
  }

  @Override
  public void discardUnfinished(String prefix) throws IOException {
    request().discardUnfinished(prefix);
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return real.toString();
  }
}
