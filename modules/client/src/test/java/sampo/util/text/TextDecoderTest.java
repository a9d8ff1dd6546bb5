package sampo.util.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TextDecoderTest {

  private static final String TEXT = "put käse \"1\"\n\nget €";

  @ParameterizedTest
  @CsvSource({"UTF-8,''", "UTF-8,M", "UTF-16LE,M", "UTF-16BE,M", "UTF-16LE,''", "UTF-16BE,''"})
  void textIsReadInTheEncodingsOfEditors(Charset charset, String mark) throws IOException {
    byte[] bytes = (mark.replace('M', '\uFEFF') + TEXT).getBytes(charset);
    assertThat(TextDecoder.decode(bytes)).isEqualTo(TEXT);
    assertThat(TextDecoder.lines(new ByteArrayInputStream(bytes)).lines())
        .containsExactly("put käse \"1\"", "", "get €");
  }

  @Test
  void shortTextIsReadToo() throws IOException {
    for (String text : new String[] {"", "a", "\n", "\na", "ab"}) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      assertThat(TextDecoder.decode(bytes)).isEqualTo(text);
      assertThat(TextDecoder.lines(new ByteArrayInputStream(bytes)).lines())
          .isEqualTo(text.lines().toList());
    }
  }

  @Test
  void anotherEncodingIsNamedWithItsLine() {
    byte[] latin1 = "a\r\nb\rcafé\n".getBytes(StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> TextDecoder.decode(latin1))
        .hasMessage("line 3 is not in UTF-8 (byte 0xE9): save the file as UTF-8");
  }

  @Test
  void charactersThatCannotBeSeenAreShown() {
    assertThat(Characters.visible("a\r\tb\u00A0c\u200B“ü")).isEqualTo("a\\r\\tb\\u00a0c\\u200b“ü");
    assertThat(Characters.overlooked("http://h:1")).isEmpty();
    assertThat(Characters.overlooked("'x'")).containsExactly("quotes around it");
    assertThat(Characters.overlooked("x\u00A0"))
        .containsExactly("a no-break or other special space");
  }
}
