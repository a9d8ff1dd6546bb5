package sampo.cli;

import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import sampo.SampoNode;
import sampo.cli.admin.AlarmCommand;
import sampo.cli.admin.ApplicationSecret;
import sampo.cli.admin.AuthCommand;
import sampo.cli.admin.Defrag;
import sampo.cli.admin.DowngradeCommand;
import sampo.cli.admin.EndpointCommand;
import sampo.cli.admin.MemberCommand;
import sampo.cli.admin.Members;
import sampo.cli.admin.RoleCommand;
import sampo.cli.admin.Status;
import sampo.cli.admin.UserCommand;
import sampo.cli.connect.ExitCodes;
import sampo.cli.diagnose.Bench;
import sampo.cli.diagnose.CheckCommand;
import sampo.cli.diagnose.Doctor;
import sampo.cli.diagnose.Top;
import sampo.cli.diagnose.Verify;
import sampo.cli.kv.Compaction;
import sampo.cli.kv.Del;
import sampo.cli.kv.ElectCommand;
import sampo.cli.kv.Get;
import sampo.cli.kv.HistoryCommand;
import sampo.cli.kv.LeaseCommand;
import sampo.cli.kv.LockCommand;
import sampo.cli.kv.Put;
import sampo.cli.kv.Txn;
import sampo.cli.kv.UndoCommand;
import sampo.cli.kv.Watch;
import sampo.cli.process.Invocation;
import sampo.cli.process.Logging;
import sampo.cli.process.StandardOutput;
import sampo.cli.server.Gateway;
import sampo.cli.server.GrpcProxyCommand;
import sampo.cli.server.InitCommand;
import sampo.cli.server.Server;
import sampo.cli.syntax.FlagSyntax;
import sampo.cli.syntax.LeadingOptions;
import sampo.cli.syntax.VersionText;
import sampo.cli.transfer.ImportCommand;
import sampo.cli.transfer.MakeMirror;
import sampo.cli.transfer.SnapshotCommand;
import sampo.config.LogSettings;
import sampo.config.flags.Environment;
import sampo.config.flags.UnsupportedFlags;

/// The `sampo` program: it runs a member, client commands and tools.
@Command(
    name = "sampo",
    description = "A replicated key-value store that speaks etcd's v3 API.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    versionProvider = VersionText.class,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      Put.class,
      Get.class,
      Del.class,
      Txn.class,
      Watch.class,
      HistoryCommand.class,
      UndoCommand.class,
      LeaseCommand.class,
      LockCommand.class,
      ElectCommand.class,
      UserCommand.class,
      RoleCommand.class,
      AuthCommand.class,
      AlarmCommand.class,
      Compaction.class,
      Defrag.class,
      EndpointCommand.class,
      VersionCommand.class,
      OptionsCommand.class,
      CheckCommand.class,
      DowngradeCommand.class,
      Status.class,
      Top.class,
      Doctor.class,
      Members.class,
      MemberCommand.class,
      MemberCommand.MoveLeader.class,
      SnapshotCommand.class,
      ImportCommand.class,
      MakeMirror.class,
      InitCommand.class,
      ApplicationSecret.class,
      Bench.class,
      Verify.class,
      Gateway.class,
      GrpcProxyCommand.class,
      CompletionCommand.class,
      CompletionCommand.OldName.class,
      HelpCommand.class
    })
public final class Main {

  /// Netty's features for developers, which are off unless a system property turns them on: a stack
  /// trace for every 128th buffer, to find buffers that are never released, and events of JDK
  /// Flight Recorder for each allocation.
  private static final Map<String, String> NETTY =
      Map.of("io.netty.leakDetection.level", "disabled", "io.netty.jfr.enabled", "false");

  /// Members have one certificate for all names, so they need not read the name in a TLS handshake.
  /// The JDK would refuse clients that give one with an underscore, such as `stack_etcd`.
  private static final Map<String, String> TLS =
      Map.of("jdk.tls.server.disableExtensions", "server_name");

  /// The logins of the AWS SDK use the same proxy and CAs as a bucket, and a proxy gets the
  /// password that its URL contains.
  private static final Map<String, String> AWS =
      Map.of(
          "software.amazon.awssdk.http.service.impl", "sampo.backup.destination.BucketLoginHttp",
          "jdk.http.auth.tunneling.disabledSchemes", "");

  /// The commands whose log is read by programs that expect etcd's.
  private static final Set<String> AS_ETCD =
      Set.of(Server.AS_ETCD, Gateway.NAME, GrpcProxyCommand.NAME);

  /// The setting of `application.conf` for them.
  private static final String ETCD_LINES = "sampo.log.etcd-lines";

  /// The variable by which `ops/bin/etcd` says how it was called.
  private static final String CALLED = "SAMPO_CALLED";

  private Main() {}

  /// Runs one command and exits with its code: 0 for success, 1 for failure, 2 if no member
  /// answers, 128 for wrong arguments.
  public static void main(String[] decoded) {
    String[] args = Invocation.arguments(decoded);
    String called = System.getenv(CALLED);
    if (called != null) {
      ProcessName.change(called, args.length > 0 && args[0].equals(Server.AS_ETCD) ? 1 : 0);
    }
    setProperties();
    if (isClientCommand(args)) {
      StandardOutput.install();
    }
    boolean asEtcd = args.length > 0 && AS_ETCD.contains(args[0]);
    if (asEtcd) {
      System.setProperty(ETCD_LINES, System.getProperty(ETCD_LINES, "on"));
    }
    System.exit(run(asEtcd ? LogSettings.Format.JSON : LogSettings.Format.CONSOLE, args));
  }

  /// Starts the log, runs a command, and returns its exit code.
  static int run(LogSettings.Format log, String... args) {
    Logging.start(log);
    return commandLine(args).execute(args);
  }

  /// Whether a command line begins with a client command, or with an option before one.
  private static boolean isClientCommand(String... args) {
    return args.length > 0
        && (args[0].startsWith("-")
            ? args.length > 1
            : OneCommand.named(LeadingOptions.command(args)) != null);
  }

  /// Sets the system properties that the JDK and libraries read when they are first used.
  static void setProperties() {
    Stream.of(NETTY, TLS, AWS)
        .forEach(group ->
            group.forEach(
                (name, value) -> System.setProperty(name, System.getProperty(name, value))));
  }

  /// Creates the parser for a command line. For a member and for most client commands it knows no
  /// other command, because loading all of them takes a tenth of the start of a member, and more of
  /// that of a client.
  static CommandLine commandLine(String... args) {
    return commandLine(Invocation.variables(), args);
  }

  static CommandLine commandLine(Map<String, String> environment, String... args) {
    boolean member =
        args.length > 0 && (args[0].equals(Server.NAME) || args[0].equals(Server.AS_ETCD));
    if (Outline.answers(args)) {
      return withHelp(Outline.program());
    }
    var client = OneCommand.named(LeadingOptions.command(args));
    if (client != null) {
      var program = new CommandLine(new OnlyOne()).addSubcommand(client);
      return withHelp(FlagSyntax.install(program, environment));
    }
    return member
        ? commandLine(new OnlyOne(), SampoNode::start, environment)
        : commandLine(SampoNode::start, environment);
  }

  static CommandLine commandLine(Server.Start start, Map<String, String> environment) {
    return commandLine(new Main(), start, environment);
  }

  private static CommandLine commandLine(
      Object program, Server.Start start, Map<String, String> environment) {
    Environment variables = new Environment(environment);
    CommandLine server =
        new CommandLine(new Server(start, variables, () -> commandLine(Map.of(), "snapshot")));
    UnsupportedFlags.addTo(server.getCommandSpec());
    CommandLine sampo =
        FlagSyntax.install(new CommandLine(program).addSubcommand(server), environment);
    server.setDefaultValueProvider(variables);
    return program instanceof OnlyOne ? withErrors(sampo) : withHelp(sampo);
  }

  private static CommandLine withHelp(CommandLine sampo) {
    HelpText.install(sampo);
    return withErrors(sampo);
  }

  private static CommandLine withErrors(CommandLine sampo) {
    return sampo
        .setParameterExceptionHandler(ExitCodes::misused)
        .setExecutionExceptionHandler(ExitCodes::failed);
  }

  /// The program with only one command.
  @Command(name = "sampo", exitCodeOnInvalidInput = 128)
  private static final class OnlyOne {}
}
