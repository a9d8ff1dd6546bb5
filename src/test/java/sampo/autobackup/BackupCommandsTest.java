package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.MemberFlags;
import sampo.cli.Commands;
import sampo.monitoring.insight.ClusterDiagnosis;
import sampo.monitoring.insight.Finding;

/// The commands that `doctor` prints about backups, pasted at a running member. Only this class
/// finds a member with data that its backup location keeps from serving.
@Tag("process")
@Tag("slow")
final class BackupCommandsTest {

  private final List<Member> members = new ArrayList<>();
  @TempDir private Path folder;

  @AfterEach
  void stop() {
    members.forEach(Member::close);
  }

  private Path saved(String member) {
    return folder.resolve("saved-" + member);
  }

  private void create(List<String> names, String... more) {
    var flags = names.stream().map(name -> MemberFlags.alone(folder, name)).toList();
    for (var each : MemberFlags.together(flags)) {
      members.add(new Member(each.with(more).with("--backup-dir=" + saved(each.name()))));
    }
  }

  private void start(List<Member> some) {
    some.forEach(Member::start);
    members.forEach(Member::awaitServing);
  }

  private String paste(String command) {
    var words = Stream.of(command.split(" ")).skip(1);
    var endpoint = Stream.of("--endpoints=" + members.getFirst().endpoint(), "--dial-timeout=3s");
    return Commands.run(Stream.concat(words, endpoint).toArray(String[]::new));
  }

  private List<Finding> findings(String id) throws Exception {
    var output = Commands.output(members.getFirst().endpoint(), List.of("doctor", "-w", "json"));
    return new Gson()
        .fromJson(output.out(), ClusterDiagnosis.Result.class).findings().stream()
            .filter(each -> each.id().equals(id))
            .toList();
  }

  @Test
  void aMemberWithDataServesBesideAnUnreadableLocationAndSaysUnknown() throws Exception {
    create(List.of("m1"), "--backup-continuous=true");
    start(members);
    paste("sampo snapshot now");
    members.getFirst().kill();
    Files.move(saved("m1"), folder.resolve("moved"));
    Files.createFile(saved("m1"));
    start(members);
    paste("sampo put k real");
    Finding found = findings("backup-unknown").getFirst();
    assertThat(found.text()).contains("it is no folder", "It is unknown");
    assertThat(findings("backup-missing")).isEmpty();
    assertThat(paste(found.command()))
        .contains("m1: " + saved("m1"), "last backup: unknown, because the location cannot be read")
        .doesNotContain("none");
  }
}
