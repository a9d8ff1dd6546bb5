package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Scripts that read the output of commands find what a release has printed. There may be more.
final class OutputsTest {

  @RegisterExtension static final SingleMember member = new SingleMember();

  /// The commands run once, because their output depends on what the member has stored.
  @Test
  void noOutputOfAReleaseDisappears() throws Exception {
    var now = Outputs.of(member::command);
    for (var release : Archive.all()) {
      var released = release.description("outputs");
      assertThat(released).hasSizeGreaterThan(100);
      assertThat(released.stream().filter(row -> !now.contains(row)))
          .as("missing of %s", release)
          .isEmpty();
    }
  }
}
