package sampo.cli.move;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import sampo.config.InvalidSettings;
import sampo.config.flags.Configuration;
import sampo.config.flags.Environment;
import sampo.config.flags.FlagNames;
import sampo.config.flags.Flags;
import sampo.config.flags.UnsupportedFlags;
import sampo.util.text.TextDecoder;

/// A process of this machine, as Linux's `/proc` shows it to root and to its own user. etcd's API
/// does not tell its settings, but a member's parser understands its flags, variables and file.
record LocalProcess(long id) {

  /// The flags as `sampo server` reads them.
  @Command(preprocessor = FlagNames.class)
  private static final class Server {
    @Mixin private final Flags flags = new Flags();
  }

  static Stream<LocalProcess> all() {
    return ProcessHandle.allProcesses().map(handle -> new LocalProcess(handle.pid()));
  }

  static Optional<LocalProcess> owning(Listener listener) {
    return all().filter(process -> process.descriptors().contains(listener.socket())).findFirst();
  }

  private Path proc(String name) {
    return Path.of("/proc", Long.toString(id), name);
  }

  /// The targets of its file descriptors; empty if this user may not see them.
  Set<String> descriptors() {
    var targets = new HashSet<String>();
    try (var links = Files.newDirectoryStream(proc("fd"))) {
      for (Path link : links) {
        try {
          targets.add(Files.readSymbolicLink(link).toString());
        } catch (IOException closed) {
          // The process has closed it since the listing.
        }
      }
    } catch (IOException | DirectoryIteratorException hiddenOrEnded) {
      return Set.of();
    }
    return Set.copyOf(targets);
  }

  private List<String> words(String file) throws IOException {
    String text = new String(Files.readAllBytes(proc(file)), UTF_8);
    return text.isEmpty() ? List.of() : List.of(text.replaceFirst("\0\\z", "").split("\0", -1));
  }

  /// A file under the name that the process has for it, also in a container.
  Path resolve(Path file) {
    return file.isAbsolute()
        ? proc("root").resolve(file.toString().substring(1))
        : proc("cwd").resolve(file);
  }

  /// Whether this is a `sampo server` with a configuration file.
  boolean isMemberWith(Path file) {
    try {
      var words = words("cmdline");
      int main = words.indexOf("sampo.cli.Main");
      if (main < 0 || words.indexOf("server") != main + 1) {
        return false;
      }
      Path own = configFile(parse(new Server(), words.subList(main + 2, words.size()), Map.of()));
      return own != null && Files.isSameFile(resolve(own), file);
    } catch (IOException | InvalidSettings endedOrOther) {
      return false;
    }
  }

  /// The settings of this etcd.
  ///
  /// @throws InvalidSettings if a member would reject them
  Configuration configuration() throws IOException {
    var words = words("cmdline");
    var variables = new HashMap<String, String>();
    for (String entry : words("environ")) {
      int equals = entry.indexOf('=');
      if (entry.startsWith("ETCD_") && equals > 0) {
        variables.put(entry.substring(0, equals), entry.substring(equals + 1));
      }
    }
    var server = new Server();
    var parsed = parse(server, words.stream().skip(1).toList(), variables);
    Path file = configFile(parsed);
    return file == null
        ? Configuration.of(server.flags, parsed, new Environment(variables))
        : Configuration.parse(file, TextDecoder.decode(Files.readAllBytes(resolve(file))));
  }

  /// The settings that `sampo server` would have with these arguments.
  ///
  /// @throws InvalidSettings if it would reject them
  static Configuration configuration(List<String> arguments) {
    var server = new Server();
    var parsed = parse(server, arguments, Map.of());
    return Configuration.of(server.flags, parsed, new Environment(Map.of()));
  }

  private static @Nullable Path configFile(ParseResult parsed) {
    Path file = parsed.commandSpec().findOption("--config-file").getValue();
    return file == null || file.toString().isEmpty() ? null : file;
  }

  private static ParseResult parse(
      Server server, List<String> arguments, Map<String, String> variables) {
    var parser = new CommandLine(server).setExpandAtFiles(false);
    UnsupportedFlags.addTo(parser.getCommandSpec());
    parser.setDefaultValueProvider(new Environment(variables));
    try {
      return parser.parseArgs(arguments.toArray(String[]::new));
    } catch (ParameterException wrong) {
      throw new InvalidSettings(String.valueOf(wrong.getMessage()));
    }
  }
}
