package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JdksTest {

  @TempDir Path jdks;

  private Path jdk(String name, String version) throws IOException {
    var home = jdks.resolve(name);
    var java = Files.createFile(Files.createDirectories(home.resolve("bin")).resolve("java"));
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.writeString(home.resolve("release"), "A=\"1\"\nJAVA_VERSION=\"" + version + "\"\n");
    return home;
  }

  private Path find(Map<String, String> environment) {
    return Jdks.find(environment, List.of(jdks.resolve("missing"), jdks));
  }

  @Test
  void theOldestJdkThatIsNewEnoughIsTaken() throws IOException {
    var old = jdk("a", "17.0.15");
    var newer = jdk("b", "26");
    assertThat(find(Map.of("JAVA_HOME", old.toString()))).isEqualTo(newer);
    var onMacOs = jdk("c/Contents/Home", "25.0.1");
    assertThat(find(Map.of())).isEqualTo(onMacOs);
  }

  @Test
  void theVariableComesFirstAndMustBeRight() throws IOException {
    jdk("a", "25");
    var named = jdk("else/where", "25.0.2");
    assertThat(find(Map.of("JAVA25_HOME", named.toString()))).isEqualTo(named);
    var old = jdk("b", "21").toString();
    assertThatThrownBy(() -> find(Map.of("JAVA25_HOME", old)))
        .hasMessageContainingAll("JAVA25_HOME", old, "not a JDK 25");
  }

  @Test
  void withoutAJdkTheErrorSaysWhatToDo() throws IOException {
    jdk("a", "1.8.0_452");
    Files.delete(jdk("b", "25").resolve("bin/java"));
    assertThatThrownBy(() -> find(Map.of()))
        .hasMessageContainingAll("needs a JDK 25", "Install", "JAVA25_HOME", jdks.toString());
  }
}
