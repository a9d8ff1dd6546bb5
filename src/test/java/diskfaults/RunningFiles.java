package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import process.fixture.MemberFlags;
import sampo.storage.Volumes;

/// Does each [Damage] to a single member that runs, quietly or while a client writes. More writes
/// follow, and then a restart.
///
/// The native LevelDB maps its files into memory, so a file that is shortened can end the process
/// with SIGBUS. That counts as a kill: the next startup decides the outcome.
final class RunningFiles implements Trials {

  private final MemberFlags flags;
  private final Path older;
  private final boolean isBusy;

  /// This file outlasts a crash.
  private final Path keysFile;

  RunningFiles(Path directory, boolean isBusy) {
    this.flags = MemberFlags.alone(directory, "m1");
    this.older = directory.resolve("older");
    this.isBusy = isBusy;
    this.keysFile = directory.resolve("keys");
  }

  /// Writes keys to a new member, and copies its directory before the last ones.
  ///
  /// @return their number
  static int fill(TriedMember member, boolean isBusy, Path older) throws IOException {
    int keys = member.put(0, isBusy ? 40 : 2);
    if (isBusy) {
      member.reopenStore();
      keys = member.put(keys, 10);
      assertThat(new Volumes(member.directory().resolve("journal")).all()).hasSizeGreaterThan(1);
    }
    Copies.replace(older, member.directory());
    keys = member.put(keys, isBusy ? 5 : 2);
    assertThat(keys).isEqualTo(isBusy ? 55 : 4);
    return keys;
  }

  @Override
  public @Nullable Result run(Fault fault) throws Exception {
    Copies.delete(flags.dataDir());
    try (var member = new TriedMember(flags)) {
      int keys = fill(member, isBusy, older);
      Damage damage = Damage.all(member.directory()).get(fault);
      if (damage == null) {
        return null;
      }
      noteKeys(keys);
      var client = CompletableFuture.supplyAsync(() -> put(member, keys, isBusy ? 10 : 0));
      damage.apply(member.directory(), older);
      if (!member.serves(put(member, client.join(), isBusy ? 20 : 2))) {
        var _ = member.stopped(Damage.CAUSE);
      }
    }
    return restart();
  }

  private int put(TriedMember member, int from, int count) {
    int keys = from;
    while (keys < from + count && member.put(keys, 1) > keys) {
      noteKeys(++keys);
    }
    return keys;
  }

  private void noteKeys(int keys) {
    try {
      Path next = Files.writeString(keysFile.resolveSibling("keys.next"), "" + keys);
      Files.move(next, keysFile, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Result restart() throws Exception {
    Copies.unlock(flags.dataDir());
    return StoppedFiles.start(flags, Integer.parseInt(Files.readString(keysFile)));
  }

  @Override
  public Result afterCrash(Fault fault) throws Exception {
    assertThat(fault.act()).as("the cause of a crash").isNotEqualTo(Damage.Act.REMOVE.name());
    Result result = restart();
    return new Result(result.outcome(), "after a crash " + result.detail());
  }

  @Override
  public List<Fault> faults() throws Exception {
    try (var member = new TriedMember(flags)) {
      var _ = fill(member, isBusy, older);
      return List.copyOf(Damage.all(member.directory()).keySet());
    }
  }
}
