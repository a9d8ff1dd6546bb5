package sampo.cli.server;

import static sampo.tools.init.Variables.quoted;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import sampo.cli.process.Invocation;
import sampo.config.InvalidSettings;
import sampo.tls.InvalidTls;
import sampo.tools.init.CaStep;
import sampo.tools.init.ClusterDirectory;
import sampo.tools.init.InitRequest;
import sampo.tools.init.Machine;

/// `sampo init`.
@Command(
    name = "init",
    description = {
      "Writes the files of a production cluster.",
      "Each machine gets a directory with TLS, authentication, compaction, encrypted backups and"
          + " automatic restore, and the administrator one for sampo and etcdctl. Later runs add"
          + " machines and clients, or renew certificates. It only writes files, overwrites no"
          + " key unless asked to, and prints the remaining commands."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class InitCommand implements Callable<Integer> {

  private static final int MAX_DAYS = 3650;

  @Parameters(
      paramLabel = "NAME=HOST",
      description = "A machine to add. Further names for its certificate may follow after commas.")
  private List<String> machines = new ArrayList<>();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "The directory of the files (default: cluster).")
  private Path directory = Path.of("cluster");

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The name of a new cluster, before a random suffix (default: sampo).")
  private @Nullable String name;

  @Option(
      names = "--backups",
      paramLabel = "URL",
      description =
          "Where a new cluster saves backups: s3://BUCKET/PREFIX, or a directory on the machines.")
  private @Nullable String backups;

  @Option(
      names = "--env",
      paramLabel = "NAME[=VALUE]",
      description =
          "A variable for the members, such as AWS_ACCESS_KEY_ID; without a value, that of this"
              + " shell. May be repeated.")
  private List<String> variables = new ArrayList<>();

  @Option(
      names = "--client",
      paramLabel = "USER",
      description = "Issue a certificate that logs USER in; repeatable.")
  private List<String> users = new ArrayList<>();

  @Option(
      names = "--password-client",
      paramLabel = "NAME",
      description =
          "Issue a certificate without a user, for a browser or the JSON gateway; may be repeated.")
  private List<String> passwordClients = new ArrayList<>();

  @Option(names = "--renew", description = "Renew all certificates. Their keys stay.")
  private boolean renew;

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "Validity of the certificates of this run, up to 3650 (default: 730).")
  private int days = 730;

  @Option(
      names = "--ca-cert",
      paramLabel = "PEM",
      description = "An existing CA, with the CAs above it (default: a new one).")
  private @Nullable Path caCertificate;

  @Option(
      names = "--ca-key",
      paramLabel = "PEM",
      description =
          "The key of the CA, which is not copied (default: admin/ca-key.pem). Give an encrypted"
              + " one as <(openssl pkey -in FILE).")
  private @Nullable Path caKey;

  @Option(
      names = "--change-ca",
      paramLabel = "STEP",
      description =
          "Change the CA in three runs: trust (a new one too), switch (all keys), drop (all other"
              + " CAs).")
  private @Nullable String caStep;

  @Option(
      names = "--root-password-file",
      paramLabel = "FILE",
      description = "Put this password of root into all directories.")
  private @Nullable Path rootPassword;

  @Option(names = "--quiet", description = "Print only errors.")
  private boolean quiet;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, GeneralSecurityException {
    InitRequest request;
    ClusterDirectory.Result result;
    try {
      request = request();
      result = ClusterDirectory.update(request, Invocation.time().instant());
    } catch (InvalidSettings | InvalidTls rejected) {
      throw new ParameterException(
          spec.commandLine(), String.valueOf(rejected.getMessage()), rejected);
    }
    if (quiet) {
      return 0;
    }
    var out = spec.commandLine().getOut();
    out.println(
        result.changed().isEmpty()
            ? "The files in %s are up to date.".formatted(directory)
            : "Wrote %s in %s.".formatted(String.join(", ", result.changed()), directory));
    out.printf(
        "The first certificate expires on %s: run sampo init --renew before.%n",
        LocalDate.ofInstant(result.expiry(), ZoneOffset.UTC));
    if (result.isNew()) {
      out.printf(
          "Keep a copy of %s in a safe place: without its backup-key, the backups are lost.%n",
          path("admin"));
    }
    printInstallation(out, request.machines(), result);
    printClients(out, result);
    printNextStep(out, request, result.isNew());
    out.flush();
    result.warnings().forEach(spec.commandLine().getErr()::println);
    return 0;
  }

  private InitRequest request() {
    if (days < 1 || days > MAX_DAYS) {
      throw new InvalidSettings("--days is between 1 and " + MAX_DAYS);
    }
    var values = new TreeMap<String, String>();
    for (String variable : variables) {
      String[] parts = variable.split("=", 2);
      String value = parts.length > 1 ? parts[1] : Invocation.variables().get(variable);
      if (value == null || value.isEmpty()) {
        throw new InvalidSettings(
            "--env: %s has no value: export it, or give NAME=VALUE".formatted(parts[0]));
      }
      values.put(parts[0], value);
    }
    var parsed = machines.stream().map(Machine::parse).flatMap(List::stream).toList();
    return new InitRequest(
        directory,
        parsed,
        name,
        backups,
        values,
        users,
        passwordClients,
        renew,
        Duration.ofDays(days),
        caCertificate,
        caKey,
        step(),
        rootPassword);
  }

  private @Nullable CaStep step() {
    return switch (caStep) {
      case null -> null;
      case "trust" -> CaStep.TRUST;
      case "switch" -> CaStep.SWITCH;
      case "drop" -> CaStep.DROP;
      default -> throw new InvalidSettings("--change-ca is trust, switch or drop");
    };
  }

  private void printNextStep(PrintWriter out, InitRequest request, boolean isNew) {
    if (request.rootPassword() != null && !isNew) {
      out.printf(
          "%nIf the cluster runs, give root this password:%n%n"
              + "  sampo user passwd root --interactive=false <%s%n",
          path("admin/root-password"));
    }
    if (request.caStep() == CaStep.TRUST) {
      out.printf(
          "%nWhen all members and applications have the new ca.pem, go on with --change-ca"
              + " switch.%n");
    } else if (request.caStep() == CaStep.SWITCH) {
      out.printf(
          "%nWhen all members and applications use their new certificates, go on with --change-ca"
              + " drop.%n");
    }
  }

  private void printInstallation(
      PrintWriter out, List<Machine> named, ClusterDirectory.Result result) {
    var due =
        result.machines().stream()
            .filter(one -> result.changed().contains(one.name()) || !machines.isEmpty())
            .toList();
    if (due.isEmpty()) {
      return;
    }
    out.printf(
        "%nInstall the files%s, and check the cluster:%n%n",
        machines.isEmpty() ? "" : ", with the package in this directory");
    for (var machine : due) {
      String program = named.contains(machine) ? " sampo_*.deb" : "";
      out.printf(
          "  scp -r %s%s %s%n",
          path(machine.name()), program, quoted("root@" + machine.hostInUrl() + ":"));
      out.printf("  ssh root@%s %s/install%s%n", machine.host(), machine.name(), program);
    }
    out.printf("  . %s%n  sampo doctor --production --wait 5m%n", path("admin/env"));
  }

  private void printClients(PrintWriter out, ClusterDirectory.Result result) {
    result.changed().stream()
        .filter(one -> one.startsWith("clients/"))
        .forEach(one -> out.printf("%nGive %s to its application.%n", path(one)));
    for (String user : users.stream().filter(one -> !one.equals("root")).toList()) {
      if (user.startsWith("kube-apiserver")) {
        out.printf(
            """

            Create the user %1$s. An API server of Kubernetes needs the role root:

              sampo user add %1$s --no-password
              sampo user grant-role %1$s root
            """,
            user);
        continue;
      }
      out.printf(
          """

          Create the user %1$s, here with the keys below %1$s/:

            sampo role add %1$s
            sampo role grant-permission %1$s readwrite %1$s/ --prefix
            sampo user add %1$s --no-password
            sampo user grant-role %1$s %1$s
          """,
          user);
    }
  }

  /// A path as a word that scp takes neither for an option nor for a host.
  private String path(String file) {
    String path = directory.resolve(file).toString();
    return quoted(path.matches("(?s)(-|[^/]*:).*") ? "./" + path : path);
  }
}
