package runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NamedModuleTest {

  @TempDir Path checkout;

  @Test
  void aMisspelledClassIsRejectedButNoPattern() throws IOException {
    Files.createDirectories(checkout.resolve("modules"));
    Files.createFile(Files.createDirectories(checkout.resolve("src/test/java")).resolve("A.java"));
    NamedModule.requireKnown(checkout, "A#one+two,B*,!C");
    assertThatThrownBy(() -> NamedModule.requireKnown(checkout, "A,Misspelled"))
        .hasMessageStartingWith("no module has a test class Misspelled");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ATest                | core
          a.ATest#one*+two     | core
          ATest$Inner, BTest   | core
          CTest                | cli
          ATest,CTest          | all
          ATest,WholeTest      | all
          WholeTest            | all
          TwiceTest            | all
          ATest,MisspelledTest | all
          A*                   | all
          ATest*               | all
          !ATest               | all
          """)
  void onlyTheModuleWithAllNamedClassesIsBuilt(String names, String built) throws IOException {
    for (String file :
        List.of(
            "modules/core/%s/ATest.java",
            "modules/core/%s/BTest.java",
            "modules/core/%s/TwiceTest.java",
            "modules/cli/%s/CTest.java",
            "%s/TwiceTest.java",
            "%s/WholeTest.java")) {
      Path path = checkout.resolve(file.formatted("src/test/java/a"));
      Files.createDirectories(path.getParent());
      Files.createFile(path);
    }
    assertThat(NamedModule.of(checkout, names).orElse("all")).isEqualTo(built);
  }
}
