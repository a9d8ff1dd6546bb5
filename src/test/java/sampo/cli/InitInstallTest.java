package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Program;

/// The parts of a machine's `install` that move or close directories, with a temporary directory in
/// place of the machine.
///
/// This class finds that it takes away a directory that it must leave alone.
@Tag("slow")
final class InitInstallTest extends InitFixture {

  /// Runs the script as far as it decides about another member, on a machine where none runs.
  private String prepare(String arguments) {
    return sh(
        """
        { echo 'id() { echo 0; }; systemctl() { false; }'
          sed -e '/^if ! has_sampo/,$d' -e 's/^has_sampo() .*/has_sampo() { false; }/' \\
            -e 's,/etc/sampo,../etc,g; s,/var/lib/sampo,../lib,g' \\
            -e 's,/run/systemd/system,.,' m1/install
        } >m1/first-part
        touch sampo.deb
        sh m1/first-part sampo.deb %s 2>&1 || echo rejected
        """
            .formatted(arguments));
  }

  @Test
  void onlyTheDataOfTheOtherMemberAreMovedAside() {
    init("m1=10.0.0.1 --backups /b");
    sh("echo 'data-dir: %s/disk' >>m1/sampo.yml".formatted(temporary));
    init("--quiet");
    // The system was installed again, and the disk of the member has survived.
    sh("mkdir -p ../disk/member");
    assertThat(prepare("")).isEmpty();

    sh("mkdir -p ../etc ../lib/data/trial; echo 'data-dir: /elsewhere' >../etc/sampo.yml");
    assertThat(prepare("")).contains("another member", "rejected");
    assertThat(prepare("--replace")).doesNotContain("rejected");
    sh("test -d ../disk/member; test -d ../lib/data.before/trial");

    sh("mkdir -p ../etc/.installed; echo other >../etc/.installed/member; cp m1/sampo.yml ../etc");
    assertThat(prepare("--replace")).doesNotContain("rejected");
    sh("test -d ../disk.before/member");
  }

  @Test
  void belowAMissingDiskNoDirectoryWithFilesOfOthersIsClosed() {
    assumeTrue(Program.onPath("findmnt"), "findmnt is not installed");
    init("m1=10.0.0.1 --backups /b");
    sh(
        """
        cd ..; mkdir -m 755 disk disk/shared; touch disk/shared/other; realpath disk >backup-disk
        sed -e '1,/^cat .*close-backups/d' -e '/^END/,$d' "$OLDPWD/m1/install" >close-backups
        for each in shared empty; do if sh ./close-backups disk/$each; then exit 1; fi; done
        """);
    assertThat(sh("stat -c %a ../disk/shared ../disk/empty; chmod 700 ../disk/*").lines())
        .containsExactly("755", "0");
  }
}
