package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;

/// Does each [Damage] to a single member that does not run.
///
/// - A quiet one has had a few writes and a shutdown. All its data are in logs.
/// - A busy one was killed. It has tables, several volumes, checkpoints, and a compacted log.
/// - A restored one has data that no journal has. It has not started yet, or has had one write.
final class StoppedFiles implements Trials {

  private final MemberFlags flags;
  private final Path member;
  private final Path initial;
  private final Path older;
  private int keys;

  StoppedFiles(Path directory, Scene scene) throws Exception {
    this.flags = MemberFlags.alone(directory, "m1");
    this.member = flags.dataDir().resolve("member");
    this.initial = directory.resolve("initial");
    this.older = directory.resolve("older");
    boolean isBusy = scene == Scene.STOPPED_BUSY;
    boolean isUsed = scene == Scene.RESTORED_AND_USED;
    boolean isRestored = isUsed || scene == Scene.RESTORED;
    try (var running = new TriedMember(flags)) {
      keys = RunningFiles.fill(running, isBusy, older);
      if (isBusy) {
        Copies.replace(initial, member);
      } else if (isRestored) {
        sampo("snapshot", "save", directory + "/backup", "--endpoints=" + flags.endpoint());
      }
    }
    if (isRestored) {
      Copies.delete(flags.dataDir());
      sampo("snapshot", "restore", directory + "/backup", "--data-dir=" + flags.dataDir());
      Copies.replace(older, member);
    }
    if (isUsed) {
      try (var running = new TriedMember(flags)) {
        Copies.replace(older, member);
        keys = running.put(keys, 1);
      }
    }
    if (!isBusy) {
      Copies.replace(initial, member);
    }
  }

  private static void sampo(String... words) throws Exception {
    var command = Stream.concat(Program.client().stream(), Stream.of(words)).toList();
    var result = Processes.run(Map.of(), "", command);
    assertThat(result.exitCode()).as("%s", result).isZero();
  }

  @Override
  public @Nullable Result run(Fault fault) throws Exception {
    Copies.replace(member, initial);
    Damage damage = Damage.all(member).get(fault);
    if (damage == null) {
      return null;
    }
    damage.apply(member, older);
    return start(flags, keys);
  }

  /// Starts a single member twice. What the first startup has found, the second must not forget.
  static Result start(MemberFlags flags, int keys) throws InterruptedException {
    for (int startup = 1; ; startup++) {
      try (var member = new TriedMember(flags)) {
        if (member.serves(keys)) {
          return new Result(Outcome.ALL_DATA, "");
        }
        Result result = member.stopped(Damage.CAUSE);
        assertThat(result.detail()).contains("snapshot restore");
        if (startup == 2) {
          return result;
        }
      }
    }
  }

  @Override
  public List<Fault> faults() throws IOException {
    return List.copyOf(Damage.all(initial).keySet());
  }
}
