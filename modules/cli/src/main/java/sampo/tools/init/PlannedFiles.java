package sampo.tools.init;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import sampo.config.InvalidSettings;
import sampo.storage.Directories;
import sampo.tls.CertificateBundle;
import sampo.util.text.TextDecoder;

/// The files that a run will write, by their paths below one directory. They stay in memory until
/// all input is accepted, so a rejected run changes nothing. Only the owner can access them.
final class PlannedFiles {

  private static final int MAX_BYTES = 1 << 20;

  private record Content(ByteString bytes, boolean mayReplace) {}

  private final Path root;
  private final Map<String, Content> planned = new LinkedHashMap<>();
  private final List<String> obsolete = new ArrayList<>();

  PlannedFiles(Path root) {
    this.root = root;
  }

  Path path(String name) {
    return root.resolve(name);
  }

  /// A file that cannot be examined counts as existing, so that reading it names the cause.
  boolean has(String name) {
    return planned.containsKey(name) || !Files.notExists(path(name), LinkOption.NOFOLLOW_LINKS);
  }

  byte[] bytes(String name) throws IOException {
    var content = planned.get(name);
    if (content != null) {
      return content.bytes.toByteArray();
    }
    if (Files.size(path(name)) > MAX_BYTES) {
      throw new InvalidSettings(
          path(name) + " has more than 1 MiB, and so is no file of sampo init");
    }
    return Files.readAllBytes(path(name));
  }

  /// The text of a file in any usual encoding, with `\n` after each line.
  String text(String name) throws IOException {
    try {
      return TextDecoder.decode(bytes(name))
          .lines()
          .map(line -> line + "\n")
          .collect(Collectors.joining());
    } catch (TextDecoder.WrongEncoding wrong) {
      throw new InvalidSettings(path(name) + ": " + wrong.getMessage());
    }
  }

  CertificateBundle certificates(String name) throws IOException {
    if (!has(name)) {
      throw new InvalidSettings(path(name) + " is missing: copy it from /etc/sampo of a member");
    }
    return CertificateBundle.parse(path(name).toString(), bytes(name));
  }

  /// Parses the lines of a file that are neither empty nor comments.
  <T> List<T> lines(String name, Function<String, T> parser) throws IOException {
    var parsed = new ArrayList<T>();
    var lines = text(name).lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      try {
        if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
          parsed.add(parser.apply(lines.get(i)));
        }
      } catch (InvalidSettings wrong) {
        throw new InvalidSettings(path(name) + ": line " + (i + 1) + ": " + wrong.getMessage());
      }
    }
    return parsed;
  }

  void put(String name, String text) throws IOException {
    put(name, text.getBytes(UTF_8));
  }

  void put(String name, byte[] bytes) throws IOException {
    if (!has(name) || !Arrays.equals(bytes(name), bytes)) {
      planned.put(name, new Content(ByteString.copyFrom(bytes), true));
    }
  }

  /// Plans a key or a secret in place of the present one, because the operator has asked for that.
  void replace(String name, String text) throws IOException {
    put(name, text);
  }

  /// Plans to delete a file once all others are written.
  void delete(String name) {
    obsolete.add(name);
  }

  /// Plans a key or a secret, unless the file exists. [#write] fails if it appears meanwhile.
  void putKey(String name, String text) {
    if (!has(name)) {
      planned.put(name, new Content(ByteString.copyFrom(text.getBytes(UTF_8)), false));
    }
  }

  /// The directories in which files change.
  List<String> directories() {
    return planned.keySet().stream()
        .map(name -> name.substring(0, name.lastIndexOf('/')))
        .distinct()
        .toList();
  }

  /// Writes the files in the order of the plan. Each gets its name when it is complete and durable.
  void write() throws IOException {
    for (var file : planned.entrySet()) {
      Path path = path(file.getKey());
      Path directory = Objects.requireNonNull(path.getParent());
      Files.createDirectories(directory, Directories.permissions(directory, "rwx------"));
      String mode = path.endsWith("install") ? "rwx------" : "rw-------";
      Path fresh =
          Files.createTempFile(directory, ".", ".new", Directories.permissions(path, mode));
      try {
        Files.write(
            fresh,
            file.getValue().bytes.toByteArray(),
            StandardOpenOption.WRITE,
            StandardOpenOption.SYNC);
        if (file.getValue().mayReplace) {
          Directories.rename(fresh, path);
        } else {
          Files.createLink(path, fresh); // unlike a move, it cannot replace a file
        }
      } finally {
        Files.deleteIfExists(fresh);
      }
      Directories.sync(directory);
    }
    for (String name : obsolete) {
      Files.deleteIfExists(path(name));
    }
  }

  /// A text in `modules/cli/src/main/resources/init`.
  static String template(String name) throws IOException {
    try (var in = Objects.requireNonNull(PlannedFiles.class.getResourceAsStream("/init/" + name))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
