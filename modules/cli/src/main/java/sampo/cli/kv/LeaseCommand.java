package sampo.cli.kv;

import io.grpc.StatusRuntimeException;
import java.util.Base64;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.Request;
import sampo.cli.output.Answer;
import sampo.cli.output.Json;
import sampo.cli.output.OutputFormat;
import sampo.cli.process.ClosedPipe;
import sampo.cli.process.CommandFailed;
import sampo.cli.text.GoText;
import sampo.cli.text.RawText;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.tools.client.Connection;
import sampo.tools.client.Reasons;

/// `sampo lease`.
@Command(
    name = "lease",
    description = "Manages leases.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      LeaseCommand.Grant.class,
      LeaseCommand.Revoke.class,
      LeaseCommand.TimeToLive.class,
      LeaseCommand.ListAll.class,
      LeaseCommand.KeepAlive.class
    })
public final class LeaseCommand {

  private LeaseCommand() {}

  /// Reads an ID with a sign, or as 64 bits without one.
  ///
  /// @throws IllegalArgumentException if it is no hexadecimal number
  static long id(String hex) {
    try {
      return hex.startsWith("-") ? Long.parseLong(hex, 16) : Long.parseUnsignedLong(hex, 16);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "bad lease ID (%s), expecting ID in Hex".formatted(hex), e);
    }
  }

  /// The JSON of Go's client, in which the fields of the header are beside the others.
  private static String json(ResponseHeader header, String more) {
    var json = Json.of(header);
    return json.substring(0, json.length() - 1) + (json.length() > 2 ? "," : "") + more + "}";
  }

  private static Answer answer(LeaseKeepAliveResponse response) {
    return Answer.of(response)
        .line(
            "lease %s keepalived with TTL(%d)"
                .formatted(GoText.hex(response.getID()), response.getTTL()))
        .lease("ID", response.getID())
        .field("TTL", response.getTTL())
        .json(
            json(
                response.getHeader(),
                "\"ID\":%d,\"TTL\":%d".formatted(response.getID(), response.getTTL())));
  }

  /// Sends a request, and words its error as etcdctl does.
  private static <A> A trying(String verb, Supplier<A> request) {
    try {
      return request.get();
    } catch (StatusRuntimeException e) {
      throw new CommandFailed(
          CommandFailed.FAILED,
          "failed to %s lease (%s)".formatted(verb, Reasons.of(e.getStatus())));
    }
  }

  /// The argument of most commands.
  static final class LeaseId {
    @Parameters(paramLabel = "ID", description = "The lease ID, in hexadecimal.")
    private String hex = "";

    long value(ClientOptions options) {
      return options.checked(() -> id(hex));
    }
  }

  /// `sampo lease grant`.
  @Command(name = "grant", description = "Grants a lease that expires after TTL seconds.")
  static final class Grant extends Request {
    @Parameters(paramLabel = "TTL", description = "The time to live, in seconds.")
    private long seconds;

    @Override
    protected Answer send(Connection cluster) {
      var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
      var response = trying("grant", () -> cluster.write(LeaseGrpc.getLeaseGrantMethod(), request));
      return Answer.of(response)
          .line(
              "lease %s granted with TTL(%ds)"
                  .formatted(GoText.hex(response.getID()), response.getTTL()))
          .lease("ID", response.getID())
          .field("TTL", response.getTTL())
          .json(
              json(
                  response.getHeader(),
                  "\"ID\":%d,\"TTL\":%d,\"Error\":%s"
                      .formatted(
                          response.getID(), response.getTTL(), Json.quoted(response.getError()))));
    }
  }

  /// `sampo lease revoke`.
  @Command(name = "revoke", description = "Revokes a lease, and deletes its keys.")
  static final class Revoke extends Request {
    @Mixin private LeaseId lease = new LeaseId();

    @Override
    protected Answer send(Connection cluster) {
      long id = lease.value(options);
      var request = LeaseRevokeRequest.newBuilder().setID(id).build();
      return Answer.of(
              trying("revoke", () -> cluster.write(LeaseGrpc.getLeaseRevokeMethod(), request)))
          .line("lease %s revoked".formatted(GoText.hex(id)));
    }
  }

  /// `sampo lease timetolive`.
  @Command(name = "timetolive", description = "Prints the remaining TTL of a lease.")
  static final class TimeToLive extends Request {
    @Mixin private LeaseId lease = new LeaseId();

    @Option(names = "--keys", description = "Also print the attached keys.")
    private boolean withKeys;

    @Override
    protected Answer send(Connection cluster) {
      var request =
          LeaseTimeToLiveRequest.newBuilder().setID(lease.value(options)).setKeys(withKeys).build();
      var response = cluster.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request);
      var keys = response.getKeysList();
      var base64 =
          keys.stream()
              .map(key -> Json.quoted(Base64.getEncoder().encodeToString(key.toByteArray())))
              .collect(Collectors.joining(",", "[", "]"));
      var answer =
          Answer.of(response)
              .lease("ID", response.getID())
              .field("TTL", response.getTTL())
              .field("GrantedTTL", response.getGrantedTTL())
              .json(
                  json(
                      response.getHeader(),
                      "\"id\":%d,\"ttl\":%d,\"granted-ttl\":%d,\"keys\":%s"
                          .formatted(
                              response.getID(),
                              response.getTTL(),
                              response.getGrantedTTL(),
                              keys.isEmpty() ? "null" : base64)));
      keys.forEach(key -> answer.field("Key", GoText.quoted(key)));
      if (response.getGrantedTTL() == 0 && response.getTTL() == -1) {
        return answer.line("lease %s already expired".formatted(GoText.hex(response.getID())));
      }
      var names = keys.stream().map(RawText::of).collect(Collectors.joining(" "));
      return answer.line(
          "lease %s granted with TTL(%ds), remaining(%ds)%s"
              .formatted(
                  GoText.hex(response.getID()),
                  response.getGrantedTTL(),
                  response.getTTL(),
                  withKeys ? ", attached keys([" + names + "])" : ""));
    }
  }

  /// `sampo lease list`.
  @Command(name = "list", description = "Lists all leases.")
  static final class ListAll extends Request {
    @Override
    protected Answer send(Connection cluster) {
      var response =
          cluster.read(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
      var leases = response.getLeasesList();
      var answer =
          Answer.of(response)
              .line("found %d leases".formatted(leases.size()))
              .json(
                  json(
                      response.getHeader(),
                      leases.stream()
                          .map(lease -> "{\"id\":%d}".formatted(lease.getID()))
                          .collect(Collectors.joining(",", "\"leases\":[", "]"))));
      leases.forEach(lease -> answer.line(GoText.hex(lease.getID())).lease("ID", lease.getID()));
      return answer;
    }
  }

  /// `sampo lease keep-alive`.
  @Command(
      name = "keep-alive",
      description = "Renews a lease until it is revoked, or until Ctrl+C.",
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  static final class KeepAlive implements Callable<Integer> {
    @Mixin private ClientOptions options = new ClientOptions();
    @Mixin private LeaseId lease = new LeaseId();

    @Option(names = "--once", description = "Renew it once.")
    private boolean once;

    @Override
    public Integer call() throws InterruptedException {
      long id = lease.value(options);
      try (Connection cluster = options.connect()) {
        var renewal = new Renewal(cluster, id);
        if (once) {
          var response = renewal.once();
          if (response.getTTL() <= 0) {
            throw new CommandFailed(
                CommandFailed.BAD_CONNECTION, "etcdserver: requested lease not found");
          }
          options.print(answer(response));
          return 0;
        }
        try (var _ = ClosedPipe.watch()) {
          renewal.run(response -> options.print(answer(response)));
        }
        if (options.format() == OutputFormat.simple) {
          System.out.println("lease %s expired or revoked.".formatted(GoText.hex(id)));
        }
      }
      return 0;
    }
  }
}
