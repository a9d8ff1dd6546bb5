package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import diskfaults.Enumeration.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A member whose files another program has removed, emptied, shortened or replaced has all
/// acknowledged data, gets them from its peers, or stops and says why. Only this class finds a file
/// whose loss nothing notices.
@Tag("process")
@Tag("slow")
final class LostFilesTest {

  @ParameterizedTest
  @CsvSource({
    "STOPPED_QUIET, true", "STOPPED_QUIET, false", "STOPPED_BUSY, true", "STOPPED_BUSY, false",
    "RUNNING_QUIET, true", "RUNNING_QUIET, false", "RUNNING_BUSY, true", "RUNNING_BUSY, false",
    "RESTORED, true", "RESTORED_AND_USED, true"
  })
  void ofASingleMember(Kind kind, boolean isNative) throws Exception {
    assertThat(Enumeration.run(kind, isNative, 7)).containsKeys(Outcome.ALL_DATA, Outcome.STOPPED);
  }

  @ParameterizedTest
  @CsvSource({
    "STOPPED_PEER, true",
    "STOPPED_PEER, false",
    "RUNNING_PEER, true",
    "RUNNING_PEER, false"
  })
  void ofAMemberWithPeers(Kind kind, boolean isNative) throws Exception {
    assertThat(Enumeration.run(kind, isNative, 21)).containsKey(Outcome.ALL_DATA);
  }
}
