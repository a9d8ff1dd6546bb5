package sampo.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The forms in which people write `--reserved-prefixes`.
final class ReservedPrefixesTest {

  @ParameterizedTest
  @ValueSource(strings = {"/a/,/b+/", " /b+/ ,, /a/,", "/a/\r\n/b%2b/\r\n", "/a/1,/a/,/b+/,/a/"})
  void allFormsAreEqual(String text) {
    assertThat(ReservedPrefixes.format(ReservedPrefixes.parse(text))).isEqualTo("/a/,/b%2B/");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a/*", "\"/a/\"", "/a/ /b/", "/a/;/b/", "/a/%", "/a/%2"})
  void whatIsNotUnderstoodIsRejected(String text) {
    assertThatThrownBy(() -> ReservedPrefixes.parse(text))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining("--reserved-prefixes");
  }
}
