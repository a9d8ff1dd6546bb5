package sampo.cli.move;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.tls.ClientContext;
import sampo.tools.client.Dial;
import sampo.util.text.Characters;

/// `sampo check move`: finds what would make a move fail after etcd is fenced, or lock clients out.
///
/// 1. The settings and their files are loaded as a member would ([NewMemberCheck]).
/// 2. The process that listens at the member's addresses is etcd ([RunningEtcd]).
/// 3. Its sockets, its handshakes ([TlsComparison]), its settings ([SettingsComparison]) and its
///    responses ([ClusterComparison]) are compared with the new settings.
/// 4. One machine cannot see the files of the others. So the result names what must be equal on
///    all, and the caller compares the lines.
@Command(
    name = "move",
    description = {
      "Compares the etcd of this machine with the member that will replace it.",
      "Run it as root on each machine, before the switch. It changes nothing. It prints each"
          + " problem with its remedy, and fails also for what it cannot learn. Otherwise it prints"
          + " one line, which must be the same on all machines.",
      "It finds etcd at the new member's addresses or at --endpoints, and shows the member's"
          + " certificate unless --cert is given. --cacert names the CAs that etcd's clients"
          + " trust.",
      "It does not check the memory, the backup location, or the variables of the service."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class MoveCheck implements Callable<Integer> {

  @Option(names = "--config-file", paramLabel = "FILE", description = "The new member's settings.")
  private @Nullable Path configFile;

  @Parameters(
      paramLabel = "FLAG",
      description = "Instead of --config-file: the flags of sampo server, after --.")
  private List<String> flags = new ArrayList<>();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The directory that will get the backup. The settings must name it too.")
  private @Nullable Path restoredAt;

  @Option(
      names = "--service-user",
      paramLabel = "NAME",
      defaultValue = NewMemberCheck.SERVICE_USER,
      description = "The account that will run the member (default: ${DEFAULT-VALUE}).")
  private String serviceUser = "";

  @Option(
      names = "--accept",
      paramLabel = "SUBJECT",
      split = ",",
      description =
          "Pass in spite of the findings of these subjects: ${COMPLETION-CANDIDATES}. For the first"
              + " three, that holds only for what is unknown.")
  private List<Subject> accepted = new ArrayList<>();

  @Mixin private ClientOptions options = new ClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException, CertificateException {
    if ((configFile == null) == flags.isEmpty()) {
      throw options.misuse("give either --config-file, or the flags of the new member after --");
    }
    var configuration =
        LocalProcess.configuration(
            configFile == null ? flags : List.of("--config-file=" + configFile));
    var settings = configuration.settings();
    var err = spec.commandLine().getErr();
    String name = Characters.visible(settings.name());
    configuration.notes().forEach(note -> err.println(name + ": note: " + note));
    var findings = new MoveFindings();
    var member = new NewMemberCheck(settings, serviceUser, findings);
    var secret = member.load();
    member.checkFiles(configFile, restoredAt);
    compare(member);
    if (!findings.print(name, Set.copyOf(accepted), err)) {
      return 1;
    }
    String peers =
        secret
            .map(one -> "the secret " + one)
            .orElse(NewMemberCheck.verifiesPeers(settings) ? "certificates" : "no authentication");
    // One write, which printf is not: the checks of several machines share one output.
    System.out.print(
        "ready for the move: members and token %x, peers with %s%n"
            .formatted(settings.initialCluster().clusterId(), peers));
    return 0;
  }

  private void compare(NewMemberCheck member)
      throws IOException, InterruptedException, CertificateException {
    var settings = member.settings();
    var findings = member.findings();
    var others = new ArrayList<>(Listener.all());
    var etcd =
        RunningEtcd.find(settings, endpoints(), others, options.commandTimeout(), findings)
            .orElse(null);
    others.removeAll(etcd == null ? List.of() : etcd.listeners());
    member.checkPorts(others, etcd != null && etcd.settings() == null, configFile);
    if (etcd == null || etcd.ports().isEmpty()) {
      findings.problem(
          Subject.ports,
          "no etcd of this machine serves at " + settings.listenClientUrls(),
          "Start etcd, and give the new member its listen-client-urls. If they differ on purpose,"
              + " name etcd's as --endpoints.");
      return;
    }
    etcd.compareAddresses(settings, findings);
    new TlsComparison(settings, etcd, path("--cacert"), findings).check();
    var old = etcd.settings();
    member.checkAdvertised(old);
    if (old != null) {
      new SettingsComparison(old, settings, findings).check();
    }
    var cluster = new ClusterComparison(member, etcd, client(settings, etcd));
    cluster.checkHealth();
    cluster.checkSize();
    cluster.checkUsersAndMembers();
  }

  /// The default endpoint is left out: it may be another etcd.
  private List<HttpUrl> endpoints() {
    return !spec.commandLine().getParseResult().hasMatchedOption("--endpoints")
        ? List.of()
        : options.endpoints().stream()
            .filter(one -> !Dial.isSocket(one))
            .map(one -> Dial.isSecure(one) ? HttpUrl.parse(one) : HttpUrl.ofAddress(one))
            .toList();
  }

  private EtcdClient client(Settings member, RunningEtcd etcd) {
    var grpc = Objects.requireNonNullElse(etcd.settings(), member).listenClientUrls();
    var ports = new ArrayList<>(etcd.ports());
    ports.sort(Comparator.comparing(port -> grpc.stream().noneMatch(port.listener()::overlaps)));
    var own = NewMemberCheck.filesOf(member.security().clients(), member.clientSockets());
    var tls =
        own == null || path("--cert") != null
            ? ClientContext.of(null, path("--cert"), path("--key"), true)
            : ClientContext.of(null, own.certificate(), own.key(), true);
    return new EtcdClient(ports, tls.context(), options);
  }

  private @Nullable Path path(String flag) {
    return spec.findOption(flag).getValue();
  }
}
