package sampo.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import sampo.cli.syntax.FlagSyntax;
import sampo.cli.syntax.VersionText;

/// Writes a man page for each command from picocli's model of it, for `ops/package`. picocli's own
/// generator writes AsciiDoc, which would need Asciidoctor and Ruby in the build.
final class ManPages {

  private final StringBuilder page = new StringBuilder();

  private ManPages() {}

  /// @param args the directory for the pages
  public static void main(String[] args) throws IOException {
    write(Main.commandLine(Map.of()), Files.createDirectories(Path.of(args[0])));
  }

  private static void write(CommandLine command, Path directory) throws IOException {
    var spec = command.getCommandSpec();
    Files.writeString(directory.resolve(name(spec) + ".1"), new ManPages().of(spec));
    for (var each : HelpText.subcommands(spec)) {
      write(each.commandLine(), directory);
    }
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName("-");
  }

  private String of(CommandSpec command) {
    var help = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
    var version = new VersionText().getVersion()[0];
    macro(".TH %s 1 \"\" \"%s\" \"Sampo Manual\"", name(command).toUpperCase(Locale.ROOT), version);
    macro(".nh\n.ad l\n.SH NAME\n%s \\- %s", name(command), escaped(HelpText.summary(command)));
    macro(
        ".SH SYNOPSIS\n%s", escaped(HelpText.shortSynopsis(help).strip().replaceAll("\\s+", " ")));
    macro(".SH DESCRIPTION");
    for (var paragraph : HelpText.paragraphs(command)) {
      macro(".PP\n%s", escaped(paragraph));
    }
    arguments("ARGUMENTS", command.positionalParameters());
    arguments("OPTIONS", HelpText.ownOptions(command));
    HelpText.groups(command)
        .forEach((title, commands) -> {
          macro(".SH \"%s\"", title.toUpperCase(Locale.ROOT));
          commands.forEach(each -> item(name(each) + "(1)", HelpText.summary(each)));
        });
    HelpText.example(command).ifPresent(line -> macro(".SH EXAMPLE\n%s", escaped(line)));
    macro(".SH \"SEE ALSO\"\n%s", escaped("sampo(1), sampo-options(1), sampo-server(1)"));
    return page.toString();
  }

  private void arguments(String title, List<? extends ArgSpec> all) {
    var shown = all.stream().filter(argument -> !argument.hidden()).toList();
    if (!shown.isEmpty()) {
      macro(".SH %s", title);
      shown.forEach(argument -> item(label(argument), String.join(" ", argument.description())));
    }
  }

  private static String label(ArgSpec argument) {
    return argument instanceof OptionSpec option
        ? String.join(", ", option.names())
            + (FlagSyntax.takesValue(option) ? "=" + option.paramLabel() : "")
        : argument.paramLabel();
  }

  private void item(String term, String text) {
    macro(".TP\n\\fB%s\\fR\n%s", escaped(term), escaped(text));
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private void macro(String format, Object... arguments) {
    page.append(format.formatted(arguments)).append('\n');
  }

  /// Text in roff, which cannot be mistaken for a request or an escape sequence.
  private static String escaped(String text) {
    return "\\&"
        + text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq").replace('\n', ' ');
  }
}
