package sampo.datadir;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.storage.Backend;
import sampo.storage.BackendException;
import sampo.storage.Directories;
import sampo.storage.JavaLevelDb;
import sampo.storage.NativeLevelDb;
import sampo.storage.NativeLibrary;

/// The files of a member's store.
public final class StoreFiles {

  /// The folder of LevelDB's native library, beside the store.
  private static final String NATIVE = "native";

  /// How long a measured size is reused, at least and for each 2 GB, which are a thousand files.
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long BYTES_PER_INTERVAL = 2L << 30;

  private final Path directory;
  private final CompletableFuture<BackendException> failure = new CompletableFuture<>();
  private volatile Consumer<Boolean> stalls = _ -> {};
  private volatile @Nullable Backend opened;

  /// Negative before the first measurement.
  private long size = -1;

  private long sizedAt;

  public StoreFiles(Path directory) {
    this.directory = directory;
  }

  /// Whether LevelDB's native library is to be used, and can be.
  ///
  /// @param file the configuration of the whole application
  public boolean isNative(Config file) {
    return file.getBoolean("sampo.store.native")
        && NativeLibrary.load(directory.resolveSibling(NATIVE));
  }

  /// Opens the store, and creates it if there is none.
  ///
  /// @param file the configuration of the whole application
  /// @throws BackendException if the files cannot be used
  public Backend open(Config file) {
    int tables = file.getInt("sampo.store.open-tables");
    Backend backend =
        isNative(file)
            ? NativeLevelDb.open(directory, tables)
            : JavaLevelDb.open(directory, tables);
    backend.onFailure(this::note);
    backend.onStall(file.getDuration("sampo.journal.stall-after"), lasts -> stalls.accept(lasts));
    opened = backend;
    return backend;
  }

  /// Makes a table of the log of a closed store whose rows no journal has. A table that is
  /// shortened later is found corrupt, while a log would pass for that of a crash.
  void settle(Config file) {
    open(file).close();
  }

  /// The last result of [#open].
  public Backend backend() {
    return Objects.requireNonNull(opened, "the store is not open");
  }

  /// Sets the receiver of the stalls of the open store, see [Backend#onStall].
  public void onStall(Consumer<Boolean> listener) {
    stalls = listener;
  }

  /// Reports a failure of the open store.
  public void note(BackendException found) {
    failure.complete(found);
  }

  /// Completes with the first failure of an open store, after which it must not be used any more.
  public CompletableFuture<BackendException> failure() {
    return failure;
  }

  /// The size of all files in bytes, at most one second old for each 2 GB.
  ///
  /// @param now the member's monotonic clock, in nanoseconds
  public synchronized long size(long now) {
    if (size < 0 || now - sizedAt >= FRESH_NANOS * Math.max(1, size / BYTES_PER_INTERVAL)) {
      try {
        size = Directories.size(directory);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      sizedAt = now;
    }
    return size;
  }
}
