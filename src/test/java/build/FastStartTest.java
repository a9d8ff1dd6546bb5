package build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;

/// The program that changes the classes of the jar must not change what they do.
@Tag("slow")
final class FastStartTest {

  @TempDir Path folder;

  /// A type of each kind of value that a switch can tell apart.
  sealed interface Shape {}

  record Point(int x, long y, double z, float w, boolean on, char c, byte b, short s, String name)
      implements Shape {}

  record Nothing() implements Shape {}

  enum Fixed implements Shape {
    ORIGIN,
    INFINITY
  }

  /// Runs in the test, and in the changed jar.
  static final class Behavior implements Supplier<List<String>> {

    private static final Point POINT = new Point(1, 2, 3, 4, true, 'c', (byte) 6, (short) 7, "p");

    @Override
    public List<String> get() {
      var results = new ArrayList<String>();
      for (Object one : shapes()) {
        results.add(String.valueOf(one == null ? 0 : one instanceof Fixed ? 1 : one.hashCode()));
        results.add(kind((Shape) one));
        for (Object other : shapes()) {
          results.add(one + " equals " + other + ": " + (one != null && one.equals(other)));
        }
      }
      return results;
    }

    private static List<Object> shapes() {
      return Arrays.asList(
          POINT,
          new Point(1, 2, 3, 4, true, 'c', (byte) 6, (short) 7, new String("p")),
          new Point(9, 2, 3, 4, true, 'c', (byte) 6, (short) 7, "p"),
          new Point(1, 9, 3, 4, true, 'c', (byte) 6, (short) 7, "p"),
          new Point(1, 2, Double.NaN, -0f, true, 'c', (byte) 6, (short) 7, "p"),
          new Point(1, 2, Double.NaN, 0f, true, 'c', (byte) 6, (short) 7, "p"),
          new Point(1, 2, 3, 4, false, 'c', (byte) 6, (short) 7, "p"),
          new Point(1, 2, 3, 4, true, 'd', (byte) 6, (short) 7, "p"),
          new Point(1, 2, 3, 4, true, 'c', (byte) 9, (short) 7, "p"),
          new Point(1, 2, 3, 4, true, 'c', (byte) 6, (short) 9, "p"),
          new Point(1, 2, 3, 4, true, 'c', (byte) 6, (short) 7, null),
          new Nothing(),
          new Nothing(),
          Fixed.ORIGIN,
          Fixed.INFINITY,
          null);
    }

    private static String kind(Shape shape) {
      return switch (shape) {
        case null -> "none";
        case Fixed.ORIGIN -> "origin";
        case Point point when point.x() == 9 -> "nine";
        case Point point when point.name() == null -> "nameless";
        case Point _ -> "point";
        case Fixed.INFINITY -> "infinity";
        case Nothing _ -> "nothing";
      };
    }
  }

  @Test
  void changedClassesDoTheSame() throws Exception {
    Path jar = folder.resolve("program.jar");
    writeJar(jar);
    assertThat(change(jar, "UTC")).contains("5 methods and switches");
    try (var program =
        new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
      var changed = program.loadClass(Behavior.class.getName()).getDeclaredConstructor();
      changed.setAccessible(true);
      assertThat(((Supplier<?>) changed.newInstance()).get()).isEqualTo(new Behavior().get());
    }
  }

  @Test
  void equalJarsStayEqualAtAnotherTimeAndInAnotherTimeZone() throws Exception {
    Path jar = folder.resolve("program.jar");
    writeJar(jar);
    Path copy = Files.copy(jar, folder.resolve("copy.jar"));
    change(jar, "UTC");
    change(copy, "Asia/Tokyo");
    assertThat(Files.mismatch(jar, copy)).as("the first byte that differs").isEqualTo(-1);
  }

  /// A member loads classes from its jar for as long as it runs.
  @Test
  void aProcessKeepsTheJarThatItHasOpened() throws Exception {
    Path shaded = folder.resolve("shaded.jar");
    writeJar(shaded);
    Path jar = Files.writeString(folder.resolve("program.jar"), "the former build");
    try (var opened = Files.newInputStream(jar)) {
      change(shaded, jar, "UTC");
      assertThat(opened).hasContent("the former build");
    }
    assertThat(Files.readAllBytes(jar)).startsWith('P', 'K');
  }

  private String change(Path jar, String timeZone) throws Exception {
    return change(jar, jar, timeZone);
  }

  /// Runs the program, and returns its output.
  private String change(Path jar, Path result, String timeZone) throws Exception {
    Path log = folder.resolve("log");
    int exit =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Duser.timezone=" + timeZone,
                "-cp",
                Path.of(
                        ClassReader.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString(),
                "ops/build/FastStart.java",
                jar.toString(),
                result.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start()
            .waitFor();
    assertThat(exit).as(Files.readString(log)).isZero();
    return Files.readString(log);
  }

  /// Packs the classes of this test, and the files that each program has.
  private static void writeJar(Path jar) throws Exception {
    Path classes =
        Path.of(FastStartTest.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (var written = new JarOutputStream(Files.newOutputStream(jar));
        Stream<Path> all = Files.list(classes.resolve("build"))) {
      for (Path file : all.filter(one -> one.toString().contains("FastStartTest")).toList()) {
        written.putNextEntry(new JarEntry("build/" + file.getFileName()));
        try (InputStream read = Files.newInputStream(file)) {
          read.transferTo(written);
        }
      }
      written.putNextEntry(new JarEntry("reference.conf"));
      written.putNextEntry(new JarEntry("application.conf"));
      written.putNextEntry(new JarEntry("sampo/config/application.conf"));
    }
  }
}
