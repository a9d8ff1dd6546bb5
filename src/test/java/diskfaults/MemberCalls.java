package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import process.fixture.MemberFlags;

/// Fails each file call of a single member: in its startup, writes, new volumes of its journal, a
/// flush, a compaction and a reopening of its store, and its shutdown. No file is corrupt, so the
/// next startup must have all data.
final class MemberCalls implements Trials {

  /// The text of the operating system, or what is left of it where LevelDB hides it.
  static final Pattern CAUSE = Pattern.compile("Input/output error|LevelDB (has|cannot)");

  private final FailingCalls calls;
  private final Path initial;
  private final MemberFlags flags;
  private final int initialKeys;
  private volatile int keys;
  private volatile Result result = new Result(Outcome.FOURTH, "");

  MemberCalls(Path directory) throws Exception {
    this.calls = new FailingCalls(directory);
    this.initial = directory.resolve("initial");
    this.flags = MemberFlags.alone(directory, "m1");
    try (var member = new TriedMember(flags)) {
      this.initialKeys = member.put(0, 60);
    }
    Copies.replace(initial, flags.dataDir());
  }

  @Override
  public @Nullable Result run(Fault fault) throws Exception {
    Copies.replace(flags.dataDir(), initial);
    keys = initialKeys;
    calls.during(flags.dataDir(), fault, this::work);
    Copies.unlock(flags.dataDir());
    try (var member = new TriedMember(flags)) {
      assertThat(member.serves(keys)).as("the next startup: %s", member.reason()).isTrue();
    }
    return calls.first().isEmpty() ? null : result;
  }

  private void work() throws InterruptedException {
    try (var member = new TriedMember(flags)) {
      keys = member.put(keys, 10);
      member.reopenStore();
      keys = member.put(keys, 2);
      result = member.serves(keys) ? new Result(Outcome.ALL_DATA, "") : member.stopped(CAUSE);
    }
  }

  @Override
  public List<Fault> faults() throws Exception {
    var _ = run(Fault.NONE);
    return calls.faults();
  }
}
