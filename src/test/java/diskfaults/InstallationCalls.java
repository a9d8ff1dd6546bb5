package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Fails each file call of a member that has lost its store, and installs that of a peer. The next
/// startup must lead to all data.
final class InstallationCalls implements Trials {

  private final FailingCalls calls;
  private final Trio trio;
  private volatile Result result = new Result(Outcome.FOURTH, "");

  InstallationCalls(Path directory) throws Exception {
    this.calls = new FailingCalls(directory);
    this.trio = new Trio(directory);
  }

  @Override
  public @Nullable Result run(Fault fault) throws Exception {
    Path data = trio.third().dataDir();
    Copies.delete(data.resolve("member/store"));
    calls.during(data, fault, this::work);
    Copies.unlock(data);
    try (var member = new TriedMember(trio.third())) {
      assertThat(member.serves(trio.keys())).as("the next startup: %s", member.reason()).isTrue();
    }
    assertThat(data.resolve("member/journal.damaged")).doesNotExist();
    assertThat(data.resolve("member/store.damaged")).doesNotExist();
    return calls.first().isEmpty() ? null : result;
  }

  private void work() throws InterruptedException {
    try (var member = new TriedMember(trio.third())) {
      boolean serves = member.serves(trio.keys());
      result = serves ? new Result(Outcome.REPAIRED, "") : member.stopped(MemberCalls.CAUSE);
    }
  }

  @Override
  public List<Fault> faults() throws Exception {
    var _ = run(Fault.NONE);
    return calls.faults();
  }

  @Override
  public void close() {
    trio.close();
  }
}
