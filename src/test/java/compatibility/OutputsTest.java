package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.api.Test;
import sampo.cli.Commands;
import sampo.junit.Sampo;

/// Scripts that read the output of commands find what a release has printed. There may be more.
@Sampo
final class OutputsTest {

  private final String endpoint;

  OutputsTest(URI member) {
    endpoint = member.getAuthority();
  }

  /// The commands run once, because their output depends on what the member has stored.
  @Test
  void noOutputOfAReleaseDisappears() throws Exception {
    var now = Outputs.of(words -> Commands.output(endpoint, words));
    for (var release : Archive.all()) {
      var released = release.description("outputs");
      assertThat(released).hasSizeGreaterThan(100);
      assertThat(released.stream().filter(row -> !now.contains(row)))
          .as("missing of %s", release)
          .isEmpty();
    }
  }
}
