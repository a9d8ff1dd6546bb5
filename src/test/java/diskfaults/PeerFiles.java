package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Does each [Damage] to one member of three, which runs or is stopped. If it then does not start,
/// it gets an empty directory, as the manual says.
final class PeerFiles implements Trials {

  private final Trio trio;
  private final Path member;
  private final Path older;
  private final boolean isRunning;

  PeerFiles(Path directory, boolean isRunning) throws Exception {
    this.trio = new Trio(directory);
    this.member = trio.third().dataDir().resolve("member");
    this.older = directory.resolve("older");
    this.isRunning = isRunning;
  }

  @Override
  public @Nullable Result run(Fault fault) throws Exception {
    Damage damage;
    try (var third = new TriedMember(trio.third())) {
      assertThat(servesMore(third, 10)).as("before the damage: %s", third.reason()).isTrue();
      Copies.delete(member.resolve("journal.damaged"));
      Copies.delete(member.resolve("store.damaged"));
      Copies.replace(older, member);
      assertThat(servesMore(third, 3)).isTrue();
      damage = Damage.all(member).get(fault);
      if (damage == null) {
        return null;
      }
      if (isRunning) {
        damage.apply(member, older);
        if (!servesMore(third, 10)) {
          var _ = third.stopped(Damage.CAUSE);
        }
      }
    }
    if (!isRunning) {
      damage.apply(member, older);
    }
    return restart();
  }

  private boolean servesMore(TriedMember third, int keys) {
    trio.put(keys);
    return third.serves(trio.keys());
  }

  private Result restart() throws Exception {
    Copies.unlock(trio.third().dataDir());
    Result result;
    try (var third = new TriedMember(trio.third())) {
      if (servesMore(third, 1)) {
        boolean isRepaired =
            Files.exists(member.resolve("journal.damaged"))
                || Files.exists(member.resolve("store.damaged"));
        return new Result(isRepaired ? Outcome.REPAIRED : Outcome.ALL_DATA, "");
      }
      result = third.stopped(Damage.CAUSE);
    }
    Copies.delete(member);
    return result;
  }

  /// The peers have ended with the process, so only [RunningFiles] can judge such a trial.
  @Override
  public Result afterCrash(Fault fault) {
    return new Result(Outcome.STOPPED, "a crash");
  }

  @Override
  public List<Fault> faults() throws IOException {
    return List.copyOf(Damage.all(member).keySet());
  }

  @Override
  public void close() {
    trio.close();
  }
}
