package torture;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import process.fixture.Member;

/// Makes running members reopen their stores, kills them meanwhile, and counts both. Without this
/// class, a member would need gigabytes of writes for one reopening.
///
/// 1. It gives the store's `LOG` a size above the limit. LevelDB in Java has none, and gets one.
/// 2. It calls Defragment, after which the member compares the size with the limit. It calls again
///    until the reopening begins, because an open cursor postpones that.
/// 3. The opening has begun once the large `LOG` is gone: either backend removes it first.
/// 4. It has ended once `CURRENT` names a new manifest, and all older logs are deleted. The numbers
///    of the files do not tell which are older: LevelDB in Java numbers the new log first.
final class Reopenings {

  /// For [RunVerdict#needs].
  static final String WORK = "a reopening of a store, or a fault at one";

  private static final long LOG_BYTES = 16 << 20;
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final int ATTEMPTS = 30;

  /// A reopening of a small store takes a few milliseconds.
  private static final Duration POLL = Duration.ofNanos(200_000);

  private final SpaceReturns defragmentations;
  private final CutTimes times;
  private final List<String> violations = new ArrayList<>();
  private int ended;
  private int interrupted;
  private int killedAfter;

  /// A reopening that has begun.
  ///
  /// @param manifest the number of the manifest before it
  private record Begun(Path store, long manifest) {

    boolean hasEnded() {
      return currentManifest(store) > manifest
          && Stream.of(Objects.requireNonNull(store.toFile().list()))
                  .filter(name -> name.endsWith(".log"))
                  .count()
              == 1;
    }
  }

  Reopenings(SpaceReturns defragmentations, Random random) {
    this.defragmentations = defragmentations;
    this.times = new CutTimes(random);
  }

  /// Lets a member reopen its store, and waits for the end. The member goes on serving.
  void complete(Member member) throws InterruptedException {
    var begun = begin(member);
    if (begun.isPresent()) {
      if (!Nemesis.await(Nemesis.TIMEOUT, () -> !member.isRunning() || begun.get().hasEnded())) {
        violations.add(member + " has not ended a reopening: " + member.lastLogLines());
      } else if (member.isRunning()) {
        ended++;
      }
    }
  }

  /// Lets a member reopen its store, and kills it during that or just after.
  ///
  /// @return whether its files are those of an unfinished reopening
  boolean interrupt(Member member) throws InterruptedException {
    var begun = begin(member);
    if (begun.isPresent()) {
      times.await(Phase.REOPENING, Duration.ZERO, () -> true);
    }
    if (!member.isRunning()) {
      violations.add(member + " ended at a reopening: " + member.lastLogLines());
    }
    member.kill();
    if (begun.isEmpty()) {
      return false;
    }
    boolean isHit = !begun.get().hasEnded();
    times.adapt(Phase.REOPENING, isHit);
    interrupted += isHit ? 1 : 0;
    killedAfter += isHit ? 0 : 1;
    return isHit;
  }

  private Optional<Begun> begin(Member member) throws InterruptedException {
    Path store = member.flags().dataDir().resolve("member/store");
    var log = store.resolve("LOG").toFile();
    var reopening = new Begun(store, currentManifest(store));
    try (var content = new RandomAccessFile(log, "rw")) {
      content.setLength(LOG_BYTES);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    for (int i = 0; i < ATTEMPTS && member.isRunning(); i++) {
      defragmentations.defragment(member);
      if (Nemesis.await(RETRY, POLL, () -> log.length() < LOG_BYTES)) {
        return Optional.of(reopening);
      }
    }
    System.out.println("          " + member + " does not reopen its store");
    return Optional.empty();
  }

  private static long currentManifest(Path store) {
    try {
      return number(Files.readString(store.resolve("CURRENT")));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static long number(String fileName) {
    return Long.parseLong(fileName.replaceAll("\\D", ""));
  }

  /// The members that hung in a reopening, or had ended before [#interrupt] killed them. Their
  /// restart would hide both.
  List<String> violations() {
    return violations;
  }

  /// Whether a member has run with a reopened store, and one was killed at about a reopening.
  boolean areReached() {
    return ended > 0 && interrupted + killedAfter > 0;
  }

  /// The line for the summary of a run.
  String summary() {
    return "reopenings    %d without a fault; %d kills or cuts during one, and %d just after"
        .formatted(ended, interrupted, killedAfter);
  }
}
