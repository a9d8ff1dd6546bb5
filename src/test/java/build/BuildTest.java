package build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/// Rules for the poms, whose breach would not fail the build itself.
final class BuildTest {

  /// Maven may run on an older JDK. The tests must run on the JDK of the toolchain.
  @Test
  void testsRunOnJava25() {
    assertThat(Runtime.version().feature()).isEqualTo(25);
  }

  /// A tool that takes the artifact as its root also resolves the optional dependencies.
  @ParameterizedTest
  @MethodSource("publishedPoms")
  void aPublishedArtifactNeedsOnlyPublishedOnes(Path pom) throws IOException {
    var published =
        publishedPoms().stream().flatMap(one -> texts(one, "/*/*[name()='artifactId']").stream());
    String resolved = "not(*[name()='scope'][.='provided' or .='test'])";
    String needed =
        "//*[name()='parent' or name()='dependency'][*[name()='groupId']='sampo'][%s]"
                .formatted(resolved)
            + "/*[name()='artifactId']";
    assertThat(texts(pom, needed)).isSubsetOf(published.toList());
  }

  /// The Shade plugin overwrites its file in place, and members load classes from `sampo.jar` for
  /// as long as they run.
  @Test
  void theShadePluginDoesNotWriteTheJarOfRunningMembers() {
    String files = "//*[*[name()='artifactId']='maven-shade-plugin']//*[name()='outputFile']";
    assertThat(texts(Path.of("modules/server/pom.xml"), files))
        .isNotEmpty()
        .noneMatch(file -> file.endsWith("/sampo.jar"));
  }

  static List<Path> publishedPoms() throws IOException {
    String unpublished =
        "//*[name()='maven.deploy.skip'] | /*/*[name()='parent']/*[.='sampo-part']";
    try (var poms = Files.find(Path.of("modules"), 2, (file, _) -> file.endsWith("pom.xml"))) {
      return Stream.concat(Stream.of(Path.of("pom.xml")), poms.sorted())
          .filter(pom -> texts(pom, unpublished).isEmpty())
          .toList();
    }
  }

  private static List<String> texts(Path pom, String xpath) {
    try {
      var source = new InputSource(pom.toUri().toString());
      var nodes =
          (NodeList)
              XPathFactory.newInstance().newXPath().evaluate(xpath, source, XPathConstants.NODESET);
      return IntStream.range(0, nodes.getLength())
          .mapToObj(i -> nodes.item(i).getTextContent())
          .toList();
    } catch (XPathExpressionException wrong) {
      throw new AssertionError(wrong);
    }
  }
}
