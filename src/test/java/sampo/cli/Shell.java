package sampo.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.cli.text.RawText;

/// One bash that runs programs for a test, because a JVM cannot pass arbitrary bytes as arguments.
final class Shell implements AutoCloseable {

  private final Path directory;
  private final Process bash;

  /// @param directory the working directory, which also has the input and the output
  Shell(Path directory) throws IOException {
    this.directory = directory;
    var builder = new ProcessBuilder("bash").directory(directory.toFile());
    builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
    // A Go program starts with less CPU time on one thread.
    builder.environment().putAll(Map.of("GOMAXPROCS", "1", "GOGC", "off"));
    bash = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }

  /// Lays out the real `ops/sampo` as a package does, around the classes of this test, which need
  /// not be in a jar yet.
  ///
  /// @return the path of the script
  String installLauncher() throws IOException {
    var bin = Files.createDirectories(directory.resolve("bin"));
    var lib = Files.createDirectories(directory.resolve("lib"));
    Files.copy(Path.of("ops", "lib.sh"), bin.resolve("lib.sh"));
    Files.createDirectories(directory.resolve("ops"));
    Files.createSymbolicLink(directory.resolve("ops/jvm"), Path.of("ops/jvm").toAbsolutePath());
    var launcher = Files.copy(Path.of("ops", "sampo"), bin.resolve("sampo"));
    Files.createSymbolicLink(lib.resolve("runtime"), Path.of(System.getProperty("java.home")));
    var manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(
            Attributes.Name.CLASS_PATH,
            Stream.of(System.getProperty("java.class.path").split(":"))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" ")));
    new JarOutputStream(Files.newOutputStream(lib.resolve("sampo.jar")), manifest).close();
    return launcher.toString();
  }

  Call.Result run(String program, Call call) throws IOException {
    return run(call.inBash(program), call.input());
  }

  Call.Result run(String script, String input) throws IOException {
    Files.write(directory.resolve("in"), RawText.bytes(input).toByteArray());
    bash.outputWriter(US_ASCII).append("{ " + script + "; } <in >out 2>err; echo $?\n").flush();
    int exit = Integer.parseInt(bash.inputReader(US_ASCII).readLine());
    return new Call.Result(exit, read("out"), read("err"));
  }

  private String read(String file) throws IOException {
    return RawText.of(ByteString.copyFrom(Files.readAllBytes(directory.resolve(file))));
  }

  @Override
  public void close() {
    bash.descendants().forEach(ProcessHandle::destroyForcibly);
    bash.destroyForcibly();
  }
}
