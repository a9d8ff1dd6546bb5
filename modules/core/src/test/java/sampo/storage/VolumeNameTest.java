package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Test;

/// Needs no files, because the character set of this JVM's file names may lack such digits.
final class VolumeNameTest {

  @Test
  void aNameWithTheDigitsOfALocaleSortsByItsNumber() {
    var name = String.format(Locale.forLanguageTag("ar-EG"), "%019d", 1234567890);
    assertThat(name).doesNotContain("1");
    assertThat(DatabaseFiles.inAsciiDigits(name)).isEqualTo("0000000001234567890");
  }
}
