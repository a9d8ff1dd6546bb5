package sampo.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The forms in which people write `--prefix-quota`.
final class PrefixQuotasTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/a/=1000,/id=7/=1073741824",
        "/a/=1kB,/id=7/=1GiB",
        " /id=7/ = 1 gib , /a/=1KB,",
        "/a/=0.001mb\r\n/id=7/=1024Mi\r\n"
      })
  void allFormsAreEqual(String text) {
    assertThat(PrefixQuotas.format(PrefixQuotas.parse(text)))
        .isEqualTo("/a/=1000,/id=7/=1073741824");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/a/",
        "100",
        "=1",
        "/a/=",
        "/a/=0",
        "/a/=-1",
        "/a/=1,/a/=2",
        "/a/=1,5GB",
        "/a/=1XB",
        "/a/=99EB",
        "/a/=1MB;/b/=1MB",
        "/a/=1MB /b/=1MB",
        "/a/*=1MB",
        "\"/a/\"=1MB"
      })
  void whatIsNotUnderstoodIsRejected(String text) {
    assertThatThrownBy(() -> PrefixQuotas.parse(text))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining("--prefix-quota");
  }
}
