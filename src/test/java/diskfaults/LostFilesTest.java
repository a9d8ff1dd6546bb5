package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A member whose files another program has removed, emptied, shortened or replaced has all
/// acknowledged data, gets them from its peers, or stops and says why. This class finds a file
/// whose loss nothing notices.
@Tag("process")
@Tag("slow")
final class LostFilesTest {

  @Test
  void ofASingleMemberAndOfOneWithPeers() throws Exception {
    var scenes = Stream.of(Scene.values()).filter(scene -> !scene.failsCalls());
    var outcomes = Enumeration.run(scenes.toArray(Scene[]::new));

    assertThat(outcomes.get(Scene.STOPPED_QUIET)).contains(Outcome.ALL_DATA, Outcome.STOPPED);
    assertThat(outcomes.get(Scene.RUNNING_QUIET)).contains(Outcome.ALL_DATA, Outcome.STOPPED);
    assertThat(outcomes.get(Scene.STOPPED_PEER)).containsAnyOf(Outcome.ALL_DATA, Outcome.REPAIRED);
    assertThat(outcomes.get(Scene.RUNNING_PEER)).containsAnyOf(Outcome.ALL_DATA, Outcome.REPAIRED);
  }
}
