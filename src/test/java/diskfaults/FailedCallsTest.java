package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import diskfaults.Enumeration.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A file call that fails costs no acknowledged write, and gets no file called corrupt. Only this
/// class finds a failure that is ignored, or is taken for a missing file.
@Tag("process")
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class FailedCallsTest {

  @ParameterizedTest
  @CsvSource({
    "DATABASES_ONCE, true", "DATABASES_ONCE, false",
    "DATABASES_FOR_GOOD, true", "DATABASES_FOR_GOOD, false"
  })
  void ofTheStoreAndTheJournal(Kind kind, boolean isNative) throws Exception {
    var outcomes = Enumeration.run(kind, isNative, kind == Kind.DATABASES_ONCE ? 1 : 3);
    assertThat(outcomes.get(Outcome.STOPPED)).hasSizeGreaterThan(100);
  }

  @ParameterizedTest
  @CsvSource({
    "MEMBER_ONCE, true",
    "MEMBER_ONCE, false",
    "MEMBER_FOR_GOOD, true",
    "MEMBER_FOR_GOOD, false"
  })
  void ofASingleMember(Kind kind, boolean isNative) throws Exception {
    assertThat(Enumeration.run(kind, isNative, 97).get(Outcome.STOPPED)).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "INSTALLATION_ONCE, true", "INSTALLATION_ONCE, false",
    "INSTALLATION_FOR_GOOD, true", "INSTALLATION_FOR_GOOD, false"
  })
  void ofAMemberThatInstallsASnapshot(Kind kind, boolean isNative) throws Exception {
    assertThat(Enumeration.run(kind, isNative, 293).get(Outcome.STOPPED)).isNotEmpty();
  }
}
