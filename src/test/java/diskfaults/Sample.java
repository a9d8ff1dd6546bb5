package diskfaults;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// Chooses the faults of a test, scene by scene. The seed ranks each fault by its text, so a call
/// more or less in a run leaves the choice of the others as it is.
final class Sample {

  enum Size {
    /// Each kind of call, file and damage once; see [#kindsOf].
    SMALL,
    /// Also one of [Scene#step] faults.
    LARGE,
    ALL
  }

  interface Trial {
    /// @return false if the call or the file of the fault was not there this time
    boolean run(Fault fault) throws IOException, InterruptedException;
  }

  private final long seed;
  private final Size size;
  private final Set<List<Object>> covered = new HashSet<>();

  Sample(long seed, Size size) {
    this.seed = seed;
    this.size = size;
  }

  /// Runs the faults of kinds that have not occurred yet, and those that the size adds.
  void run(Scene scene, boolean isNative, List<Fault> faults, Trial trial)
      throws IOException, InterruptedException {
    String place = scene + " " + isNative;
    for (Fault fault : faults.stream().sorted(Comparator.comparing(f -> rank(place, f))).toList()) {
      var kinds = kindsOf(scene, isNative, fault);
      boolean isAdded =
          switch (size) {
            case SMALL -> false;
            case LARGE -> rank(place, fault) % scene.step == 0;
            case ALL -> true;
          };
      if ((isAdded || !covered.containsAll(kinds)) && trial.run(fault)) {
        covered.addAll(kinds);
      }
    }
  }

  private long rank(String place, Fault fault) {
    return new SplittableRandom(seed << 32 ^ (place + fault).hashCode()).nextLong();
  }

  /// A trial without a member is cheap, so these have each call on each file, with each LevelDB.
  /// The others have each call, each name of a file and each entry of the directory `member`, but
  /// not each combination. Every scene has a call that fails once and one that fails for good, or
  /// each act of damage, with each of its LevelDBs.
  private static List<List<Object>> kindsOf(Scene scene, boolean isNative, Fault fault) {
    String name = fault.file().replaceFirst(".*/(?=.)", "");
    String entry = fault.file().replaceFirst("^\\./member/", "").replaceFirst("/.*", "");
    if (scene == Scene.DATABASES) {
      // Each place that asks whether a file exists can take a failure for a no, so all are tried.
      boolean isLookup = fault.act().matches("statx?|access") && !fault.isForGood();
      return List.of(
          isLookup ? List.of(isNative, fault) : List.of(isNative, fault.act(), fault.file()),
          List.of(isNative, fault.act(), fault.isForGood()));
    }
    if (scene.failsCalls()) {
      // An installation uses the directories of the store in its own way.
      boolean isInstalled = scene == Scene.INSTALLATION && entry.startsWith("store");
      return List.of(
          List.of(scene, isNative, fault.isForGood()),
          List.of(fault.act()),
          List.of(name),
          List.of(entry, isInstalled));
    }
    boolean isRunning = scene.damagesRunningMembers();
    return List.of(
        List.of(scene, isNative, fault.act()), List.of(name, isRunning), List.of(entry, isRunning));
  }

  @Override
  public String toString() {
    return "-Dfaults.seed=%d -Dfaults.sample=%s".formatted(seed, size);
  }
}
