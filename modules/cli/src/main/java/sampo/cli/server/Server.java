package sampo.cli.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import sampo.SampoNode;
import sampo.api.grpc.GrpcLog;
import sampo.cli.process.Logging;
import sampo.cli.process.StopSignals;
import sampo.cli.process.SystemdNotice;
import sampo.cli.syntax.FlagSyntax;
import sampo.cli.syntax.VersionText;
import sampo.config.ApplicationConf;
import sampo.config.AuthSettings;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.flags.ClusterRequests;
import sampo.config.flags.Configuration;
import sampo.config.flags.Environment;
import sampo.config.flags.FlagNames;
import sampo.config.flags.Flags;
import sampo.datadir.PrivateFiles;
import sampo.memory.IndexTooLarge;
import sampo.node.MemberStartup;
import sampo.node.StatefulSet;
import sampo.tls.CertificateParser;

/// `sampo server`: runs one member until the process gets a signal to stop.
///
/// `sampo etcd` is the same for programs that start an etcd and read its log: each line is a JSON
/// object unless a flag says otherwise.
@Command(
    name = Server.NAME,
    aliases = Server.AS_ETCD,
    description = {
      "Runs a member of a cluster until SIGTERM or SIGINT.",
      "Each flag has an environment variable, such as ETCD_DATA_DIR for --data-dir.",
      "All of etcd's flags are recognized; those without effect are logged at startup. sampo etcd"
          + " is the same command with etcd's log format."
    },
    customSynopsis = "sampo server [OPTIONS]",
    preprocessor = FlagNames.class,
    versionProvider = VersionText.class,
    sortOptions = false,
    exitCodeOnInvalidInput = 1,
    mixinStandardHelpOptions = true)
public final class Server implements Callable<Integer> {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  public static final String NAME = FlagSyntax.SERVER;
  public static final String AS_ETCD = "etcd";

  /// Starts a member and returns once it serves clients.
  public interface Start {
    SampoNode start(Settings settings) throws Exception;
  }

  private final Start start;
  private final Environment environment;
  private final Supplier<CommandLine> program;
  @Mixin private Flags flags = new Flags();
  @Spec private CommandSpec spec = CommandSpec.create();

  /// @param program creates the program with all its commands
  public Server(Start start, Environment environment, Supplier<CommandLine> program) {
    this.program = program;
    this.start = start;
    this.environment = environment;
  }

  @Override
  public Integer call() throws Exception {
    PrivateFiles.restrictNewFiles();
    StopSignals.begin();
    CompilerPriority.lower();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, bug) -> LOGGER.error("the thread {} has ended", thread.getName(), bug));
    ApplicationConf.adoptPekkoProperties();
    ApplicationConf.override(environment.imageSettings());
    var configuration = configuration();
    Logging.configure(configuration.settings().log());
    var etcd = new EtcdLines(configuration);
    configuration.notes(ApplicationConf.load()).forEach(LOGGER::warn);
    configuration.requireMet();
    var notice = noticeInImage(configuration.settings());
    MemoryLimit.check(LOGGER);
    CertificateParser.useInHandshakes();
    SampoNode member = startMember(configuration.settings());
    notice.ifPresent(ContainerNotice::started);
    Logging.writeInBackground();
    HeapSizing.start();
    SystemdNotice systemd = SystemdNotice.of(System.getenv());
    var _ =
        member
            .whenReady()
            .thenRun(() -> {
              systemd.send(SystemdNotice.READY);
              etcd.ready();
            });
    Runtime.getRuntime()
        .addShutdownHook(
            Thread.ofPlatform()
                .unstarted(() -> stop(member, configuration.settings(), systemd, etcd)));
    int exitCode = member.awaitEnd();
    etcd.closed();
    Logging.flush();
    return exitCode;
  }

  private Optional<ContainerNotice> noticeInImage(Settings settings) {
    if (!environment.isInImage()) {
      return Optional.empty();
    }
    ContainerVolume.ofThisProcess().requireWritable(settings);
    return Optional.of(ContainerNotice.write(settings, LOGGER));
  }

  private SampoNode startMember(Settings settings) throws Exception {
    try {
      return start(settings, start, words -> program.get().execute(words.toArray(String[]::new)));
    } catch (InvalidSettings rejected) {
      // A second JVM would find a pipe empty, and start with the default settings.
      Path file = configFile();
      if (rejected.getCause() instanceof IndexTooLarge
          && (file == null || Files.isRegularFile(file))) {
        LargerHeap.restart(LOGGER);
      }
      throw rejected;
    }
  }

  /// Starts a member, after any recovery of its cluster.
  ///
  /// @param program runs a command of `sampo`, and returns its exit code
  static SampoNode start(Settings settings, Start start, ToIntFunction<List<String>> program)
      throws Exception {
    Settings recovered = MemberStartup.runWithRecovery(settings, program);
    GrpcLog.install();
    SampoNode member = start.start(recovered);
    if (settings.security().auth().token() instanceof AuthSettings.Token.Simple) {
      // The words are those of etcd. Kubernetes' tests wait for them.
      LOGGER.warn("simple token is not cryptographically signed");
    }
    var _ = member.whenReady().thenRunAsync(() -> MemberStartup.onReady(settings));
    return member;
  }

  private @Nullable Path configFile() {
    Path file = spec.findOption("--config-file").getValue();
    return file == null || file.toString().isEmpty() ? null : file;
  }

  private Configuration configuration() {
    try {
      var given = Configuration.of(flags, spec.commandLine().getParseResult(), environment);
      if (environment.isInImage()) {
        var container = ContainerVolume.ofThisProcess();
        given = container.select(configFile() == null ? container.noteUnreadFile(given) : given);
      }
      return new ClusterRequests(environment, ApplicationConf.load()).apply(given);
    } catch (InvalidSettings wrong) {
      throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
    }
  }

  /// Stops the member and ends the process with the member's exit code. Otherwise the JVM would
  /// exit with 143 after SIGTERM, which service managers treat as a failure.
  private static void stop(
      SampoNode member, Settings settings, SystemdNotice systemd, EtcdLines etcd) {
    StopSignals.log();
    etcd.closing();
    systemd.send(SystemdNotice.STOPPING);
    if (settings.service().membership().leaveOnScaleIn()
        && StatefulSet.ofThisPod().hasScaledIn(settings.name())) {
      member.leave();
    } else {
      member.close();
    }
    etcd.closed();
    Logging.flush();
    Runtime.getRuntime().halt(member.exitCode());
  }
}
