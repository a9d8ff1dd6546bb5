package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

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
import sampo.monitoring.insight.BackupState;
import sampo.monitoring.insight.ClusterDiagnosis;
import sampo.monitoring.insight.Finding;

/// The commands that `doctor` prints about backups, pasted at members with a directory each. This
/// class finds a command that misses a member, or leaves its finding.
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

  private static List<MemberFlags> together(List<String> names, Path folder) {
    return MemberFlags.together(names.stream().map(n -> MemberFlags.alone(folder, n)).toList());
  }

  /// Starts the members in place of those that run.
  private void startWith(List<MemberFlags> flags, String... more) {
    stop();
    members.clear();
    for (var each : flags) {
      members.add(new Member(each.with(more).with("--backup-dir=" + saved(each.name()))));
    }
    start(members);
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
  void oneCommandMakesTheTimelineCurrentAtEachMemberOrSaysWhoRemains() throws Exception {
    var names = List.of("m1", "m2", "m3");
    var flags = together(names, folder);
    startWith(flags);
    paste("sampo put k real");
    // The trial has got furthest at m3, so the locations conflict with each other too.
    var source = new SharedLocation(folder.resolve("source"));
    source.now = source.now.minusSeconds(60);
    Path seed = source.save(source.found(5));
    for (String name : names) {
      var location = new SharedLocation(saved(name));
      location.restore(6, seed, name.equals("m3") ? 5000 : 0);
      assertThat(location.reader().read().newest()).isNotZero();
    }
    startWith(flags, "--auto-restore", "--initial-cluster-state=auto");
    assertThat(paste("sampo snapshot now --cluster")).hasLineCount(3);
    Finding found = await().until(() -> findings("auto-restore"), all -> !all.isEmpty()).getFirst();
    String command = found.text().replaceFirst(".*run `(.*)`.*", "$1");
    assertThat(paste("sampo snapshot location")).contains("saved-m1", "of cluster 0000");

    members.getLast().kill();
    members.getFirst().awaitServing();
    assertThatThrownBy(() -> paste(command))
        .hasMessageContainingAll("m2 has saved revision 2", "m3 remains", "run: " + command);
    start(List.of(members.getLast()));
    assertThat(paste(command)).hasLineCount(3);
    assertThat(findings("auto-restore")).isEmpty();

    members.forEach(Member::kill);
    for (var each : flags) {
      Files.move(each.dataDir(), folder.resolve("lost-" + each.name()));
    }
    start(members);
    assertThat(
            Commands.output(members.getFirst().endpoint(), List.of("get", "k", "-w", "fields"))
                .out())
        .contains("\"Value\" : \"real\"")
        .containsPattern("\"Revision\" : 1000005\\d{3}");
  }

  @Test
  void aMemberWithDataServesBesideAnUnreadableLocationAndSaysUnknown() throws Exception {
    startWith(together(List.of("m1"), folder), "--backup-continuous");
    paste("sampo snapshot now");
    members.getFirst().kill();
    Files.move(saved("m1"), folder.resolve("moved"));
    Files.createFile(saved("m1"));
    start(members);
    paste("sampo put k real");
    Finding found = findings("backup-unknown").getFirst();
    assertThat(found.text()).contains("it is no folder", "It is unknown");
    assertThat(findings("backup-missing"))
        .map(Finding::text)
        .singleElement()
        .asString()
        .contains("cannot be read");
    assertThat(found.text()).contains(BackupState.SHOW);
    assertThat(paste(BackupState.SHOW))
        .contains("m1: " + saved("m1"), "last backup: unknown, because the location cannot be read")
        .doesNotContain("none");
  }
}
