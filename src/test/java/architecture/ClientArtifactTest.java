package architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The artifacts `sampo-client` and `sampo-pekko` have each class that they refer to, and no
/// library of a server.
final class ClientArtifactTest {

  /// The libraries in `ops/build/sampo-client.xml` and `ops/build/sampo-pekko.xml`.
  private static final List<String> LIBRARIES =
      List.of(
          "java.",
          "javax.",
          "scala.",
          "org.apache.pekko.",
          "com.google.common.",
          "com.google.protobuf.",
          "com.typesafe.config.",
          "io.grpc.",
          "org.slf4j.",
          "org.jspecify.",
          "org.bouncycastle.");

  private static final JavaClasses CLASSES = new ClassFileImporter().importPaths("target/classes");

  /// The classes that some classes need, with those of libraries to which they refer.
  private static Set<String> needed(Predicate<JavaClass> first) {
    var needed = new HashSet<String>();
    var unread = new ArrayDeque<>(CLASSES.stream().filter(first).toList());
    while (!unread.isEmpty()) {
      var one = unread.remove().getBaseComponentType();
      if (!one.isPrimitive() && needed.add(one.getName()) && CLASSES.contain(one.getName())) {
        one.getDirectDependenciesFromSelf().forEach(to -> unread.add(to.getTargetClass()));
      }
    }
    needed.removeIf(name -> LIBRARIES.stream().anyMatch(name::startsWith));
    return needed;
  }

  /// The files of an artifact, as patterns.
  private static List<Pattern> filesOf(String artifact) throws IOException {
    var list =
        Pattern.compile("<%s.classes>(.*?)</".formatted(artifact))
            .matcher(Files.readString(Path.of("pom.xml")));
    assertThat(list.find()).isTrue();
    return Stream.of(list.group(1).split(","))
        .map(name -> name.replaceAll("\\.\\*$", "").replace("**", ".+").replace("*", "[^/]+"))
        .map(Pattern::compile)
        .toList();
  }

  private static void assertAreIn(List<Pattern> files, Set<String> classes) {
    assertThat(classes)
        .isNotEmpty()
        .allSatisfy(
            name ->
                assertThat(files).anyMatch(file -> file.matcher(name.replace('.', '/')).matches()));
  }

  @Test
  void theClientHasItsClassesAndNoServer() throws IOException {
    assertAreIn(
        filesOf("client"),
        needed(
            one ->
                one.getPackageName().equals("sampo.client")
                    || one.getSimpleName().equals("AskSerializer")));
  }

  /// The artifact has entire packages, and so classes that `SampoClient` itself does not need.
  @Test
  void noClassOfTheClientRefersToOneOutside() throws IOException {
    var files = filesOf("client");
    assertAreIn(
        files,
        needed(
            one ->
                files.stream()
                    .anyMatch(file -> file.matcher(one.getName().replace('.', '/')).matches())));
  }

  /// Pekko creates these classes by their names.
  @Test
  void theClientHasTheClassesThatItsSettingsName() throws IOException {
    var settings = Files.readString(Path.of("src/main/resources/sampo-client.conf"));
    var named =
        Pattern.compile("\"(sampo\\.[\\w.]*)\"")
            .matcher(settings)
            .results()
            .map(found -> found.group(1))
            .toList();
    assertThat(named).isNotEmpty().allMatch(CLASSES::contain);
    assertAreIn(filesOf("client"), needed(one -> named.contains(one.getName())));
  }

  @Test
  void thePartsForPekkoNeedOnlyTheClient() throws IOException {
    var files = new ArrayList<>(filesOf("client"));
    files.addAll(filesOf("pekko"));
    assertAreIn(files, needed(one -> one.getPackageName().startsWith("sampo.pekko")));
  }
}
