package torture;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import process.fixture.Member;
import sampo.cli.RunInJvm;

/// A backup of a cluster, which is saved and restored with the commands of `sampo`.
record Backup(MemberProcesses processes, Path file) {

  void save() throws InterruptedException {
    var save = List.of("snapshot", "save", file.toString(), "--dial-timeout=60s");
    // The member that is asked may lag, and then lack writes that the caller counts on.
    long committed = processes.lastApplied();
    var _ = Nemesis.await(Nemesis.TIMEOUT, () -> processes.allHaveApplied(committed));
    run(save);
  }

  /// Kills all members, and replaces their data. They keep their flags, and get a new cluster id.
  ///
  /// @param bumps whether the revision is raised, as by default, or kept, as by `etcdutl`
  void restore(boolean bumps) {
    var members = processes.members();
    members.forEach(Member::beginKill);
    members.forEach(Member::kill);
    var cluster =
        members.stream().map(m -> m + "=" + m.flags().peerUrl()).collect(Collectors.joining(","));
    for (var member : members) {
      DataFaults.delete(member.flags().dataDir());
      var words = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
      words.add("--name=" + member);
      words.add("--data-dir=" + member.flags().dataDir());
      words.add("--initial-cluster=" + cluster);
      words.add("--initial-advertise-peer-urls=" + member.flags().peerUrl());
      if (!bumps) {
        words.add("--bump-revision=0");
      }
      run(words);
    }
  }

  private void run(List<String> words) {
    RunInJvm.Ran ran;
    try {
      ran = RunInJvm.run(processes.endpoints().getFirst(), 0, words);
    } catch (Exception failure) {
      throw new IllegalStateException(words + " has failed", failure);
    }
    if (ran.exit() != 0) {
      throw new IllegalStateException(words + ": " + ran);
    }
  }
}
