package sampo.config.flags;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import sampo.config.InvalidSettings;
import sampo.config.Settings;

/// The settings of a member from flags and environment variables, or from a configuration file. If
/// there is a file, flags and environment variables have no effect, as in etcd, except for
/// [Environment#overrides].
///
/// @param flags the value of each flag that has one, for the log
/// @param notes one line for each setting that has no effect, for the log
/// @param unmet one line for each setting that asks for protection or for data in vain
public record Configuration(
    Settings settings, Map<String, Object> flags, List<String> notes, List<String> unmet) {

  /// Rejects a member without data that would lack the protection or the data which its settings
  /// ask for. One that has data or joins only warns, because its cluster has served with these
  /// settings, and may need it for a quorum.
  ///
  /// @throws InvalidSettings with all that is [#unmet]
  public void requireMet() {
    boolean joins = settings.initialClusterState() == Settings.ClusterState.EXISTING;
    if (!unmet.isEmpty() && !joins && !Flags.mayHaveData(settings.dataDir())) {
      throw new InvalidSettings(
          String.join(". ", unmet)
              + ". A new member does not start until that is corrected or removed");
    }
  }

  /// This configuration with one more line among both its [#notes()] and its [#unmet].
  public Configuration withUnmet(String line) {
    return new Configuration(
        settings, flags, plus(notes, List.of(line)), plus(unmet, List.of(line)));
  }

  private static List<String> plus(List<String> some, List<String> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  /// Parses command-line flags, or the configuration file that they name. Environment variables are
  /// ignored.
  ///
  /// @throws InvalidSettings if a flag is unknown or a value is wrong
  public static Configuration parse(String... arguments) {
    Flags flags = new Flags();
    CommandLine command = new CommandLine(flags).setExpandAtFiles(false);
    UnsupportedFlags.addTo(command.getCommandSpec());
    ParseResult parsed;
    try {
      parsed = command.parseArgs(arguments);
    } catch (ParameterException e) {
      throw new InvalidSettings(String.valueOf(e.getMessage()));
    }
    return of(flags, parsed, new Environment(Map.of()));
  }

  /// Parses the text of a configuration file that is not written yet.
  ///
  /// @throws InvalidSettings if a member would reject it
  public static Configuration parse(Path file, String text) {
    var command = new CommandLine(new Flags()).getCommandSpec();
    UnsupportedFlags.addTo(command);
    var config = new ConfigFile(file, command);
    return ofContent(config, config.read(text), List.of());
  }

  /// @param flags parsed from the command line and the environment
  /// @throws InvalidSettings if a value is wrong, or if values contradict each other
  public static Configuration of(Flags flags, ParseResult parsed, Environment environment) {
    Path file = flags.configFile();
    var read =
        file == null
            ? ofFlags(flags, parsed, environment)
            : ofFile(new ConfigFile(file, parsed.commandSpec()), environment, parsed);
    var unread = UnreadRequests.of(read.flags, file != null, parsed, environment);
    return new Configuration(read.settings, read.flags, read.notes, plus(read.unmet, unread));
  }

  private static Configuration ofFlags(Flags flags, ParseResult parsed, Environment environment) {
    var command = parsed.commandSpec();
    environment.requireNoConflict(parsed);
    List<String> notes = new ArrayList<>(UnsupportedFlags.notes(command));
    for (String variable : environment.unknown(command)) {
      notes.add("environment variable " + variable + " is of no flag");
    }
    notes.addAll(environment.overlooked(command));
    notes.addAll(environment.ofImages());
    notes.addAll(environment.unread(command));
    flags.defaultToContainer(environment.containerHost());
    Settings settings;
    try {
      settings = flags.settings();
    } catch (InvalidSettings wrong) {
      throw new InvalidSettings(environment.explain(String.valueOf(wrong.getMessage())));
    }
    notes.addAll(settings.notes());
    var idle = IdleFlags.find(command, settings);
    notes.addAll(idle.notes());
    return new Configuration(settings, values(command), notes, idle.unmet());
  }

  /// The [#notes()], and one line for each setting below `sampo` that has no effect.
  ///
  /// @param config the configuration of the member, as from `ApplicationConf.load`
  public List<String> notes(Config config) {
    var all = new ArrayList<>(notes);
    all.addAll(IdleSettings.notes(config, settings, Configuration::isFlag));
    return all;
  }

  private static boolean isFlag(String name) {
    return new CommandLine(new Flags()).getCommandSpec().findOption("--" + name) != null;
  }

  private static Configuration ofFile(
      ConfigFile file, Environment environment, ParseResult parsed) {
    var content = file.read();
    environment.overrides().forEach((flag, source) -> file.override(content, flag, source));
    var hidden = new ArrayList<>(environment.ofImages());
    hidden.addAll(Environment.hiddenByFile(parsed));
    hidden.addAll(environment.ignoredBesideFile(parsed));
    hidden.addAll(environment.unread(parsed.commandSpec()));
    return ofContent(file, content, hidden);
  }

  private static Configuration ofContent(
      ConfigFile file, ConfigFile.Content content, List<String> hidden) {
    if (content.sources().containsKey("config-file")) {
      throw new InvalidSettings(file.file() + " names another config-file");
    }
    try {
      Configuration read = parse(content.arguments());
      List<String> notes = new ArrayList<>(content.notes());
      notes.addAll(read.notes);
      notes.addAll(hidden);
      return new Configuration(read.settings, read.flags, notes, plus(content.unmet(), read.unmet));
    } catch (InvalidSettings wrong) {
      var explained =
          FlagSource.explain(String.valueOf(wrong.getMessage()), content.sources()::get);
      throw new InvalidSettings(file.file() + ": " + explained);
    }
  }

  private static Map<String, Object> values(CommandSpec command) {
    Map<String, Object> values = new TreeMap<>();
    for (OptionSpec option : command.options()) {
      Object value = option.getValue();
      if (value != null && !value.toString().isEmpty()) {
        values.put(option.longestName().substring(2), typed(option, value));
      }
    }
    values.putIfAbsent("initial-advertise-peer-urls", Flags.PEER_URL);
    // As in etcd, other values have no effect.
    values.put(UnsupportedFlags.V2_DEPRECATION, "write-only");
    return values;
  }

  /// Flags that have no effect are hidden, and their values are not parsed.
  private static Object typed(OptionSpec option, Object value) {
    String text = value.toString();
    return option.hidden() && text.matches("\\d{1,18}") ? Long.valueOf(text) : value;
  }
}
