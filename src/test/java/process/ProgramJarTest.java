package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The JVM's AOT cache takes all classes of the program. Otherwise a member starts slower, and
/// nothing says why.
@Tag("process")
@Tag("smoke")
final class ProgramJarTest {

  private static final int JAVA_6 = 50;

  /// This class creates lambda expressions itself, from serialized ones.
  private static final String SCALA_FACTORY = "scala/runtime/LambdaDeserializer$.class";

  @Test
  void noClassIsOlderThanJava6OrHasSerializableLambdaExpressions() throws IOException {
    try (ZipFile jar = new ZipFile(System.getProperty("process.classpath"))) {
      assertThat(jar.stream().filter(entry -> isLeftOut(jar, entry)).map(ZipEntry::getName))
          .containsExactly(SCALA_FACTORY);
    }
  }

  private static boolean isLeftOut(ZipFile jar, ZipEntry entry) {
    if (!entry.getName().endsWith(".class")) {
      return false;
    }
    try (DataInputStream in = new DataInputStream(jar.getInputStream(entry))) {
      in.skipNBytes(6);
      int version = in.readUnsignedShort();
      String rest = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      return version < JAVA_6 || rest.contains("altMetafactory");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
