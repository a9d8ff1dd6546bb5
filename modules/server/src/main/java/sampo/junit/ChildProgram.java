package sampo.junit;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The source of the classes of a child process.
///
/// With the artifact `sampo`, the tests have the server on their class path, and the child gets
/// that class path. With only `sampo-junit` they have the self-contained jar as one resource, and
/// the child gets a temporary copy of it. No other process shares the copy, so it needs no lock and
/// cannot be outdated. The child deletes it when it ends.
final class ChildProgram implements AutoCloseable {

  private static final String HOST = "sampo.junit.MemberHost";

  /// The only resource of the artifact `sampo-program`.
  private static final String JAR = "sampo.jar";

  private static final String COPY = "sampo-junit-program-";

  /// The system properties that would also configure a member in this JVM.
  private static final String SETTINGS = "sampo\\..*|SAMPO_LOG|java\\.io\\.tmpdir";

  /// These select files of the application, which may need its class path.
  private static final String FILES = "config\\..*";

  private static final ClassLoader LOADER = ChildProgram.class.getClassLoader();

  /// @param open keeps the file from [#deleteEarlierCopies] before the child has opened it
  private record Copy(File file, InputStream open) {}

  /// Null if the child has the class path of the tests.
  private final @Nullable Copy copy;

  private ChildProgram(@Nullable Copy copy) {
    this.copy = copy;
  }

  /// Whether the tests have the classes of the server.
  static boolean isOnClassPath() {
    return LOADER.getResource(HOST.replace('.', '/') + ".class") != null;
  }

  /// @throws IllegalStateException if the tests have neither the server nor its jar
  static ChildProgram find() throws IOException {
    if (isOnClassPath()) {
      return new ChildProgram(null);
    }
    try (var jar = LOADER.getResourceAsStream(JAR)) {
      if (jar == null) {
        throw new IllegalStateException(
            "the class path of the tests has no member to run: sampo:sampo-junit needs its"
                + " dependency sampo:sampo-program, so do not exclude that");
      }
      var file = Files.createTempFile(COPY, ".jar").toFile();
      try (var output = new FileOutputStream(file)) {
        deleteEarlierCopies(file);
        jar.transferTo(output);
        return new ChildProgram(new Copy(file, new FileInputStream(file)));
      } catch (IOException failed) {
        Files.deleteIfExists(file.toPath());
        throw new IOException("cannot write %s: %s".formatted(file, failed), failed);
      }
    }
  }

  /// Windows deletes no open file, so a child cannot delete its own copy there. For the same reason
  /// this leaves the copies that are open. The JVM that has written one keeps it open.
  private static void deleteEarlierCopies(File own) {
    if (File.separatorChar == '\\') {
      Stream.ofNullable(own.getAbsoluteFile().getParentFile().listFiles())
          .flatMap(Stream::of)
          .filter(file -> file.getName().startsWith(COPY))
          .forEach(File::delete);
    }
  }

  /// The arguments of the `java` command after its options.
  List<String> arguments() {
    var arguments = new ArrayList<String>();
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.matches(SETTINGS) || (copy == null && name.matches(FILES))) {
        arguments.add("-D" + name + "=" + System.getProperty(name));
      }
    }
    arguments.addAll(
        copy == null
            ? List.of("-cp", classPath(), HOST)
            : List.of("-cp", copy.file().getPath(), HOST, copy.file().getPath()));
    return arguments;
  }

  /// Deletes the copy of a child that has not done so itself.
  @Override
  public void close() {
    if (copy != null) {
      try {
        copy.open().close();
        Files.deleteIfExists(copy.file().toPath());
      } catch (IOException failed) {
        System.err.println("cannot delete " + copy.file() + ": " + failed);
      }
    }
  }

  /// The class path of the tests. Some launchers have it in a class loader of their own.
  private static String classPath() {
    var entries = new ArrayList<String>();
    for (var loader = LOADER; loader != null; loader = loader.getParent()) {
      if (loader instanceof URLClassLoader known) {
        Stream.of(known.getURLs())
            .filter(url -> url.getProtocol().equals("file"))
            .forEach(url -> entries.add(path(url)));
      }
    }
    entries.add(System.getProperty("jdk.module.path", ""));
    entries.add(System.getProperty("java.class.path", ""));
    entries.removeIf(String::isEmpty);
    return String.join(File.pathSeparator, entries);
  }

  private static String path(URL file) {
    try {
      return Path.of(file.toURI()).toString();
    } catch (URISyntaxException notEncoded) {
      return file.getPath();
    }
  }
}
