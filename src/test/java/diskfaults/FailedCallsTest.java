package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// A file call that fails costs no acknowledged write, and gets no file called corrupt. This class
/// finds a failure that is ignored, or is taken for a missing file.
@Tag("process")
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class FailedCallsTest {

  @Test
  void ofTheStoreAndTheJournal() throws Exception {
    assertThat(Enumeration.run(Scene.DATABASES).get(Scene.DATABASES))
        .filteredOn(Outcome.STOPPED::equals)
        .hasSizeGreaterThan(100);
  }

  @Test
  void ofASingleMemberAndOfOneThatInstallsASnapshot() throws Exception {
    assertThat(Enumeration.run(Scene.MEMBER, Scene.INSTALLATION))
        .allSatisfy((_, outcomes) -> assertThat(outcomes).contains(Outcome.STOPPED));
  }
}
