package twin;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import twin.Step.Load;
import twin.Step.Members;
import twin.Step.Place;

/// The acts of a careless but sane operator on a cluster: a past that leaves copies and backups
/// behind, and then one of the [Ending]s.
///
/// @param size the number of members
record Sequence(int seed, int size, List<Step> steps) {

  /// Consecutive seeds take these in turn, so that a short sample has each.
  private enum Ending {
    MOVE_TO_A_MIRROR,
    UNPACK_AN_OLD_COPY,
    RESTORE_A_MIRROR,
    SWAP_WHILE_RUNNING,
    MOVE_IN_TWO_PASSES,
    STRAYS,
    USE_A_HOT_COPY,
    MISHAP,
    ROLL_BACK
  }

  static Sequence of(int seed) {
    var random = new Random(new SplittableRandom(seed).nextLong());
    var operator = new Operator(random, Math.floorMod(seed, 7) == 3 ? 3 : 1);
    operator.live(Ending.values()[Math.floorMod(seed, Ending.values().length)]);
    return new Sequence(seed, operator.size, List.copyOf(operator.steps));
  }

  /// The steps up to the first [Step.Start] from an index on, which shows the effect of that step.
  Sequence through(int index) {
    int start = steps.subList(index, steps.size()).indexOf(new Step.Start());
    return start < 0 ? this : new Sequence(seed, size, steps.subList(0, index + start + 1));
  }

  /// Starts members only when a step needs them, because startups take most of the time.
  private static final class Operator {
    private final Random random;
    private final int size;
    private final List<Step> steps = new ArrayList<>();
    private boolean runs;

    Operator(Random random, int size) {
      this.random = random;
      this.size = size;
    }

    void live(Ending ending) {
      write(anyLoad());
      add(new Step.SaveBackup());
      write(anyLoad());
      switch (ending) {
        case MOVE_TO_A_MIRROR -> {
          mirror();
          putInPlace(Place.COPY, Members.ALL);
        }
        case UNPACK_AN_OLD_COPY -> {
          oldCopy();
          Members members = anyMembers();
          stop(members);
          add(new Step.Copy(Place.COPY, Place.DATA, false, members));
        }
        case RESTORE_A_MIRROR -> {
          mirror();
          restoreCopy();
        }
        case SWAP_WHILE_RUNNING -> swapWhileRunning();
        case MOVE_IN_TWO_PASSES -> {
          hotCopy(true);
          write(oneOf(Load.FEW, Load.MEGABYTES, Load.MEGABYTES, Load.WRITE_BUFFER));
          coldCopy(oneIn(4));
          putInPlace(Place.COPY, Members.ALL);
        }
        case STRAYS -> strays();
        case USE_A_HOT_COPY -> {
          sometimesRestart();
          hotCopy(true);
          useCopy();
        }
        case MISHAP -> mishap();
        case ROLL_BACK -> {
          oldCopy();
          useCopy();
        }
      }
      write(oneOf(Load.FEW, Load.FEW, Load.MEGABYTES));
      if (size == 1 && oneIn(3)) {
        // A leftover file may only take effect at the next startup.
        stop(Members.ALL);
        start();
      }
    }

    /// Two copies to one target that never deletes, often of different stores.
    private void mirror() {
      sometimesRestart();
      anyCopy(false);
      switch (random.nextInt(5)) {
        case 0 -> write(anyLoad());
        case 1 -> {
          // A rehearsal of the restore, and then the real one.
          restoreBackup();
          write(Load.FEW);
          anyCopy(false);
          restoreBackup();
        }
        default -> {
          beginAgain();
          write(oneOf(Load.FEW, anyLoad()));
        }
      }
      anyCopy(false);
    }

    /// A copy, after which the cluster goes on.
    private void oldCopy() {
      anyCopy(true);
      if (oneIn(4)) {
        beginAgain();
      }
      write(anyLoad());
      sometimesRestart();
    }

    private void swapWhileRunning() {
      Place from = oneOf(Place.COPY, Place.RESTORED);
      if (from == Place.COPY) {
        coldCopy(true);
        write(anyLoad());
      } else {
        add(new Step.RestoreBackup());
      }
      Members members = from == Place.COPY ? anyMembers() : Members.ALL;
      add(new Step.Swap(from, oneIn(2), oneOf(Load.FEW, anyLoad()), members));
      runs = false;
    }

    private void strays() {
      if (oneIn(3)) {
        coldCopy(true);
        add(new Step.AddStrays(Place.COPY, random.nextInt(1000)));
        useCopy();
      } else {
        add(new Step.AddStrays(Place.DATA, random.nextInt(1000)));
        write(anyLoad());
        stop(Members.ALL);
      }
    }

    private void mishap() {
      switch (size == 3 && oneIn(2) ? 0 : 1 + random.nextInt(3)) {
        case 0 -> {
          Members one = oneOf(Members.M1, Members.M2, Members.M3);
          stop(one);
          add(new Step.EmptyDisk(one));
        }
        case 1 -> {
          stop(Members.ALL);
          add(new Step.ChangeOwner());
        }
        case 2 -> {
          write(Load.MEGABYTES);
          add(new Step.Stop(Members.ALL, false));
          runs = false;
          add(new Step.DeleteOldLog());
        }
        default -> {
          write(Load.MEGABYTES);
          coldCopy(true);
          add(new Step.FlipBit());
          restoreCopy();
        }
      }
    }

    private void useCopy() {
      if (oneIn(2)) {
        restoreCopy();
      } else {
        putInPlace(Place.COPY, anyMembers());
      }
    }

    private void restoreCopy() {
      add(new Step.RestoreCopy());
      putInPlace(Place.RESTORED, Members.ALL);
    }

    /// Replaces the store by an empty one, or by the backup.
    private void beginAgain() {
      if (oneIn(3)) {
        stop(Members.ALL);
        add(new Step.EmptyDisk(Members.ALL));
      } else {
        restoreBackup();
      }
    }

    private void restoreBackup() {
      add(new Step.RestoreBackup());
      putInPlace(Place.RESTORED, Members.ALL);
    }

    private void putInPlace(Place from, Members members) {
      stop(members);
      add(
          oneIn(3)
              ? new Step.Copy(from, Place.DATA, true, members)
              : new Step.Swap(from, oneIn(2), Load.FEW, members));
    }

    private void anyCopy(boolean deletes) {
      if (oneIn(3)) {
        hotCopy(deletes);
      } else {
        coldCopy(deletes);
      }
    }

    private void hotCopy(boolean deletes) {
      start();
      add(new Step.HotCopy(deletes, anyLoad(), random.nextInt(1000)));
    }

    private void coldCopy(boolean deletes) {
      stop(Members.ALL);
      add(new Step.Copy(Place.DATA, Place.COPY, deletes, Members.ALL));
    }

    private void sometimesRestart() {
      if (size == 1 && oneIn(3)) {
        stop(Members.ALL);
        write(Load.FEW);
      }
    }

    private void write(Load load) {
      start();
      add(new Step.Write(load));
    }

    private void start() {
      if (!runs) {
        add(new Step.Start());
      }
      runs = true;
    }

    private void stop(Members members) {
      if (members != Members.ALL) {
        start();
      }
      if (runs) {
        add(new Step.Stop(members, oneIn(4)));
      }
      runs = false;
    }

    private Members anyMembers() {
      return size == 1 || oneIn(2) ? Members.ALL : oneOf(Members.M1, Members.M2, Members.M3);
    }

    private Load anyLoad() {
      return oneOf(Load.FEW, Load.FEW, Load.MANY_KEYS, Load.MEGABYTES, oneOf(Load.values()));
    }

    private void add(Step step) {
      steps.add(step);
    }

    private boolean oneIn(int count) {
      return random.nextInt(count) == 0;
    }

    @SafeVarargs
    private <T> T oneOf(T... all) {
      return all[random.nextInt(all.length)];
    }
  }
}
