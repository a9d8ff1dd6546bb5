package sampo.cli.connect;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import sampo.cli.output.Answer;
import sampo.cli.output.FieldsOutput;
import sampo.cli.output.JsonOutput;
import sampo.cli.output.Output;
import sampo.cli.output.OutputFormat;
import sampo.cli.output.ProtobufOutput;
import sampo.cli.output.SimpleOutput;
import sampo.cli.output.Tabular;
import sampo.cli.process.CommandFailed;
import sampo.config.GoDuration;
import sampo.config.InvalidSettings;
import sampo.config.Urls;
import sampo.tools.client.Connection;
import sampo.tools.client.Dial;
import sampo.tools.client.Endpoint;
import sampo.util.text.Characters;

/// The options of every client command: endpoints, timeouts, output format, TLS and user.
public final class ClientOptions {

  private static final String MEMORY = "process_resident_memory_bytes ";

  @Option(
      names = "--endpoints",
      paramLabel = "HOST:PORT[,HOST:PORT]",
      defaultValue = "127.0.0.1:2379",
      description = "Members to try, in this order (default: ${DEFAULT-VALUE}).")
  private List<String> endpoints = new ArrayList<>();

  @Option(
      names = {"-w", "--write-out"},
      defaultValue = "simple",
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private OutputFormat format = OutputFormat.simple;

  @Option(
      names = "--dial-timeout",
      paramLabel = "TIME",
      defaultValue = "2s",
      converter = GoTime.class,
      description = "Timeout of a connection attempt (default: ${DEFAULT-VALUE}).")
  private Duration dialTimeout = Duration.ZERO;

  @Option(
      names = "--command-timeout",
      paramLabel = "TIME",
      defaultValue = "5s",
      converter = GoTime.class,
      description = "Timeout of each request (default: ${DEFAULT-VALUE}).")
  private Duration commandTimeout = Duration.ZERO;

  @Option(names = "--hex", description = "Print keys, values and IDs in hexadecimal.")
  private boolean hex;

  @Option(
      names = {"--debug", "--insecure-discovery"},
      hidden = true,
      description = "No effect.")
  @SuppressWarnings("UnusedVariable") // taken for scripts that are made for etcdctl
  private boolean[] switches = {};

  @Option(
      names = {
        "--keepalive-time",
        "--keepalive-timeout",
        "--max-request-bytes",
        "--max-recv-bytes"
      },
      hidden = true,
      description = "No effect.")
  @SuppressWarnings("UnusedVariable") // taken for scripts that are made for etcdctl
  private List<String> limits = new ArrayList<>();

  @Option(
      names = "--insecure-transport",
      defaultValue = "true",
      description = "false: use TLS for endpoints without a scheme.")
  private boolean allowsPlaintext = true;

  @Mixin private final Security security = new Security();
  @Mixin private final UserOptions user = new UserOptions();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  public Connection connect() {
    return connect(endpoints(), dial());
  }

  /// As [#connect()], for diagnostics and backups: the user can also log in at a member without a
  /// leader. The command must call [#warnIfStale].
  public Connection connectAllowingStale() {
    var dial = dial();
    var login = dial.login();
    return connect(
        endpoints(),
        login == null ? dial : new Dial(dial.tls(), login.allowingStale(commandTimeout)));
  }

  /// A connection to one endpoint that sends no password and no token.
  Connection connectWithoutUser(String endpoint) {
    return connect(
        List.of(endpoint), new Dial(Dial.isSecure(endpoint) ? security.context() : null, null));
  }

  /// Warns of each of these endpoints whose member has checked the password without a leader.
  public void warnIfStale(Connection cluster, List<String> used) {
    used.stream().filter(cluster::isStale).forEach(this::warnOfStale);
  }

  /// Warns that the result is from a member without a leader.
  public void warnOfStale(String member) {
    var err = spec.commandLine().getErr();
    err.printf(
        "warning: %s has no leader, so the result may be stale%n", Characters.visible(member));
    err.flush();
  }

  /// Connections to other members than those of `--endpoints`, with the same timeouts.
  public Connection connect(List<String> members, Dial dial) {
    return new Connection(members, dial, dialTimeout, commandTimeout);
  }

  /// Creates connections to the endpoints.
  ///
  /// @throws sampo.tls.InvalidTls if a file cannot be used
  public Dial dial() {
    if (format == OutputFormat.table && !(spec.userObject() instanceof Tabular)) {
      throw format.unsupported();
    }
    boolean secure = endpoints().stream().anyMatch(Dial::isSecure);
    return new Dial(secure ? security.context() : null, user.login(this));
  }

  /// TLS for requests that are no calls of gRPC; null if no endpoint uses it.
  ///
  /// @throws sampo.tls.InvalidTls if a file cannot be used
  public @Nullable SSLContext tlsOfJdk() {
    return endpoints().stream().anyMatch(Dial::isSecure) ? security.ofJdk() : null;
  }

  /// The timeout of a request.
  public Duration commandTimeout() {
    return commandTimeout;
  }

  /// The endpoints as `host:port`, or `https://host:port` with TLS, or `unix:///path`.
  public List<String> endpoints() {
    return endpoints("--endpoints", String.join(",", endpoints), usesTls());
  }

  private boolean usesTls() {
    return security.isOn() || !allowsPlaintext;
  }

  /// Reads the endpoints of a flag.
  ///
  /// @param tls whether endpoints without a scheme use TLS
  public List<String> endpoints(String flag, String text, boolean tls) {
    return given(flag, text).stream().map(each -> endpoint(each, tls)).toList();
  }

  /// The endpoints as the user has written them.
  List<String> given() {
    return given("--endpoints", String.join(",", endpoints));
  }

  private List<String> given(String flag, String text) {
    var given = Urls.parts(text);
    if (given.isEmpty()) {
      throw misuse(flag + " names no member");
    }
    return given;
  }

  public Output output() {
    return switch (format) {
      case simple -> new SimpleOutput(System.out, hex);
      case json -> new JsonOutput(System.out);
      case fields, table -> new FieldsOutput(System.out, format, hex);
      case protobuf -> new ProtobufOutput(System.out);
    };
  }

  public void print(Answer answer) {
    output().print(answer);
  }

  public OutputFormat format() {
    return format;
  }

  /// The resident memory of the first endpoint, in bytes, from its metrics.
  public long residentMemory() throws IOException, InterruptedException {
    var endpoint = endpoints().getFirst();
    if (endpoint.startsWith("unix")) {
      throw misuse("the metrics are not served at " + endpoint);
    }
    return metrics(endpoint, MEMORY).stream()
        .map(line -> Double.valueOf(line.substring(MEMORY.length())).longValue())
        .findFirst()
        .orElseThrow(() ->
            new CommandFailed(
                CommandFailed.FAILED, metricsAt(endpoint) + " has no " + MEMORY.strip()));
  }

  /// The lines of an endpoint's metrics that begin with a prefix.
  public List<String> metrics(String endpoint, String prefix)
      throws IOException, InterruptedException {
    var client = HttpClient.newBuilder();
    if (Dial.isSecure(endpoint)) {
      client.sslContext(security.ofJdk());
    }
    try (var http = client.build()) {
      var request = HttpRequest.newBuilder(metricsAt(endpoint)).timeout(commandTimeout).build();
      return http.send(request, HttpResponse.BodyHandlers.ofLines())
          .body()
          .filter(line -> line.startsWith(prefix))
          .toList();
    }
  }

  private static URI metricsAt(String endpoint) {
    return URI.create((Dial.isSecure(endpoint) ? "" : "http://") + endpoint + "/metrics");
  }

  /// Reads arguments, and reports an [IllegalArgumentException] as an error in them.
  public <T> T checked(Supplier<T> arguments) {
    try {
      return arguments.get();
    } catch (IllegalArgumentException wrong) {
      throw misuse(String.valueOf(wrong.getMessage()));
    }
  }

  /// An error in the arguments, which is printed in one line.
  public ParameterException misuse(String complaint) {
    return new ParameterException(spec.commandLine(), complaint);
  }

  /// An endpoint as [#endpoints] has it.
  public String endpoint(String written) {
    return endpoint(written, usesTls());
  }

  private String endpoint(String written, boolean tls) {
    if (written.matches("unixs?://.+")) {
      return written;
    }
    try {
      // Without a host, Go connects to this machine.
      return Endpoint.parse(
              written.replaceFirst("^(?<scheme>\\w+://|):", "${scheme}127.0.0.1:"), tls)
          .toString();
    } catch (IllegalArgumentException malformed) {
      throw misuse("an endpoint is host:port or unix:///path, not \"" + written + "\"");
    }
  }

  /// Converts a duration in etcdctl's format: `300ms`, `5s`, `1m`.
  public static final class GoTime implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      try {
        return GoDuration.parse(text);
      } catch (InvalidSettings e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}
