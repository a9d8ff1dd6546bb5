package sampo.cli;

import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import sampo.cli.server.Server;
import sampo.cli.syntax.VersionText;

/// The program with the names and descriptions of its commands, but without their options, which
/// take longer to load than all the rest. That is enough for `--help` and `--version`.
final class Outline {

  private static final Set<String> QUESTIONS = Set.of("-h", "--help", "-V", "--version");

  private Outline() {}

  static boolean answers(String... args) {
    return args.length == 1 && QUESTIONS.contains(args[0]);
  }

  static CommandLine program() {
    var main = Main.class.getAnnotation(Command.class);
    var program = of(main).mixinStandardHelpOptions(true).versionProvider(new VersionText());
    for (Class<?> type : main.subcommands()) {
      add(program, type);
    }
    add(program, Server.class);
    return new CommandLine(program);
  }

  private static void add(CommandSpec program, Class<?> type) {
    var command = type.getAnnotation(Command.class);
    program.addSubcommand(command.name(), of(command));
  }

  private static CommandSpec of(Command command) {
    var outline = CommandSpec.create().name(command.name()).aliases(command.aliases());
    outline
        .usageMessage()
        .header(command.header())
        .description(command.description())
        .hidden(command.hidden())
        .synopsisSubcommandLabel(command.synopsisSubcommandLabel());
    return outline;
  }
}
