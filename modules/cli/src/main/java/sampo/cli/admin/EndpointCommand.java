package sampo.cli.admin;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ExitCodes;
import sampo.cli.connect.Targets;
import sampo.cli.output.Answer;
import sampo.cli.output.Json;
import sampo.cli.output.MemberStatus;
import sampo.cli.output.OutputFormat;
import sampo.cli.output.Table;
import sampo.cli.output.Tabular;
import sampo.cli.process.CommandFailed;
import sampo.cli.text.GoText;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.HashKVRequest;
import sampo.etcd.etcdserverpb.HashKVResponse;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.net.GrpcErrors;
import sampo.tools.client.Connection;

/// `sampo endpoint`.
@Command(
    name = "endpoint",
    description = "Shows the health, status or key-value hash of members.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      EndpointCommand.Health.class,
      EndpointCommand.Status.class,
      EndpointCommand.HashKv.class
    })
public final class EndpointCommand {

  private EndpointCommand() {}

  /// A command that asks members at the same time.
  @Command(exitCodeOnInvalidInput = 128, mixinStandardHelpOptions = true)
  abstract static class OfEach<A> implements Callable<Integer>, Tabular {
    @Mixin ClientOptions options = new ClientOptions();
    @Mixin Targets targets = new Targets();
    @Spec CommandSpec spec = CommandSpec.create();

    abstract A ask(Connection cluster, Targets.Target target);

    /// @return the exit code
    abstract int print(List<Targets.Target> asked, List<CompletableFuture<A>> answers);

    /// Whether the command also works at members without a leader.
    boolean allowsStale() {
      return false;
    }

    @Override
    public final Integer call() {
      try (Connection cluster = allowsStale() ? options.connectAllowingStale() : options.connect();
          var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        var asked =
            allowsStale() ? targets.allowingStale(cluster, options) : targets.of(cluster, options);
        var answers =
            asked.stream()
                .map(one -> CompletableFuture.supplyAsync(() -> ask(cluster, one), threads))
                .toList();
        answers.forEach(answer -> answer.handle((_, _) -> true).join());
        options.warnIfStale(cluster, asked.stream().map(Targets.Target::address).toList());
        return print(asked, answers);
      }
    }

    /// Why a member did not answer; null if it did.
    final @Nullable String failure(CompletableFuture<A> answer) {
      return answer.isCompletedExceptionally() ? ExitCodes.reason(answer.exceptionNow()) : null;
    }
  }

  /// `sampo endpoint health`.
  @Command(
      name = "health",
      description =
          "Checks the health of each endpoint. Fails if a member has no leader or has an alarm.")
  static final class Health extends OfEach<Health.Checked> {

    /// @param error is empty for a healthy member
    record Checked(String endpoint, Duration took, String error) {
      String json() {
        return "{\"endpoint\":%s,\"health\":%b,\"took\":\"%s\"%s}"
            .formatted(
                Json.quoted(endpoint),
                error.isEmpty(),
                GoText.duration(took),
                error.isEmpty() ? "" : ",\"error\":" + Json.quoted(error));
      }

      List<String> row() {
        return List.of(endpoint, String.valueOf(error.isEmpty()), GoText.duration(took), error);
      }
    }

    @Override
    Checked ask(Connection cluster, Targets.Target target) {
      long start = System.nanoTime();
      String error = error(cluster, target.address());
      return new Checked(target.name(), Duration.ofNanos(System.nanoTime() - start), error);
    }

    private static String error(Connection cluster, String address) {
      var read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();
      try {
        var _ = cluster.at(address, KVGrpc.getRangeMethod(), read);
      } catch (StatusRuntimeException e) {
        if (!GrpcErrors.is(EtcdError.PERMISSION_DENIED, e.getStatus())) {
          return ExitCodes.reason(e);
        }
      }
      try {
        var list = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build();
        var alarms = cluster.at(address, MaintenanceGrpc.getAlarmMethod(), list).getAlarmsList();
        return alarms.isEmpty()
            ? ""
            : alarms.stream()
                .map(alarm -> alarm.getAlarm() + " ")
                .collect(Collectors.joining("", "Active Alarm(s): ", ""));
      } catch (StatusRuntimeException e) {
        return "Unable to fetch the alarm list";
      }
    }

    @Override
    int print(List<Targets.Target> asked, List<CompletableFuture<Checked>> answers) {
      var all = answers.stream().map(CompletableFuture::join).toList();
      var answer =
          Answer.ofMembers(
                  all.stream().map(Checked::json).collect(Collectors.joining(",", "[", "]")))
              .table(
                  new Table(
                      List.of("endpoint", "health", "took", "error"),
                      all.stream().map(Checked::row).toList()));
      for (Checked one : all) {
        if (one.error().isEmpty()) {
          answer.line(
              "%s is healthy: successfully committed proposal: took = %s"
                  .formatted(one.endpoint(), GoText.duration(one.took())));
        } else if (options.format() == OutputFormat.simple) {
          spec.commandLine()
              .getErr()
              .printf(
                  "%s is unhealthy: failed to commit proposal: %s%n", one.endpoint(), one.error());
        }
        answer
            .field("Endpoint", GoText.quoted(one.endpoint()))
            .field("Health", one.error().isEmpty())
            .field("Took", GoText.duration(one.took()))
            .field("Error", one.error())
            .endOfFields();
      }
      options.print(answer);
      if (all.stream().anyMatch(one -> !one.error().isEmpty())) {
        throw new CommandFailed(CommandFailed.FAILED, "unhealthy cluster");
      }
      return 0;
    }
  }

  /// `sampo endpoint status`.
  @Command(
      name = "status",
      description = {
        "Shows the status of each endpoint. Fails if one does not respond.",
        "Columns: endpoint, ID, version, storage version, db size, in use, percentage not in use,"
            + " quota, is leader, is learner, raft term, raft index, raft applied index, errors,"
            + " downgrade target version, downgrade enabled."
      })
  static final class Status extends OfEach<StatusResponse> {
    @Override
    boolean allowsStale() {
      return true;
    }

    @Override
    StatusResponse ask(Connection cluster, Targets.Target target) {
      return cluster.at(
          target.address(), MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    @Override
    int print(List<Targets.Target> asked, List<CompletableFuture<StatusResponse>> answers) {
      var byEndpoint = new LinkedHashMap<String, StatusResponse>();
      for (int i = 0; i < asked.size(); i++) {
        var failure = failure(answers.get(i));
        if (failure == null) {
          byEndpoint.put(asked.get(i).name(), answers.get(i).join());
        } else {
          spec.commandLine()
              .getErr()
              .printf(
                  "Failed to get the status of endpoint %s (%s)%n", asked.get(i).name(), failure);
        }
      }
      options.print(MemberStatus.answer(byEndpoint));
      return byEndpoint.size() == asked.size() ? 0 : 1;
    }
  }

  /// `sampo endpoint hashkv`.
  @Command(
      name = "hashkv",
      description =
          "Shows a hash of the key-value history of each endpoint. The hashes of one revision must"
              + " be equal.")
  static final class HashKv extends OfEach<HashKVResponse> {
    @Option(
        names = "--rev",
        paramLabel = "REVISION",
        description = "Hash up to this revision (default: the latest).")
    private long revision;

    @Override
    HashKVResponse ask(Connection cluster, Targets.Target target) {
      var request = HashKVRequest.newBuilder().setRevision(revision).build();
      return cluster.at(target.address(), MaintenanceGrpc.getHashKVMethod(), request);
    }

    @Override
    int print(List<Targets.Target> asked, List<CompletableFuture<HashKVResponse>> answers) {
      var rows = new ArrayList<List<String>>();
      var json = new ArrayList<String>();
      String last = null;
      for (int i = 0; i < asked.size(); i++) {
        var name = asked.get(i).name();
        var failure = failure(answers.get(i));
        if (failure == null) {
          var response = answers.get(i).join();
          rows.add(
              List.of(
                  name,
                  Integer.toUnsignedString(response.getHash()),
                  Long.toString(response.getHashRevision())));
          json.add(
              "{\"Endpoint\":%s,\"HashKV\":%s}".formatted(Json.quoted(name), Json.of(response)));
        } else {
          last = failure;
          spec.commandLine()
              .getErr()
              .printf("Failed to get the hash of endpoint %s (%s)%n", name, failure);
        }
      }
      var answer =
          Answer.ofMembers("[" + String.join(",", json) + "]")
              .table(new Table(List.of("endpoint", "hash", "hash revision"), rows));
      rows.forEach(row -> answer.line(String.join(", ", row)));
      addFields(answer, asked, answers);
      options.print(answer);
      if (last != null) {
        throw new CommandFailed(CommandFailed.FAILED, last);
      }
      return 0;
    }

    private static void addFields(
        Answer answer,
        List<Targets.Target> asked,
        List<CompletableFuture<HashKVResponse>> answers) {
      for (int i = 0; i < asked.size(); i++) {
        if (!answers.get(i).isCompletedExceptionally()) {
          var response = answers.get(i).join();
          answer
              .header(response.getHeader())
              .field("Endpoint", GoText.quoted(asked.get(i).name()))
              .field("Hash", Integer.toUnsignedString(response.getHash()))
              .field("HashRevision", response.getHashRevision())
              .endOfFields();
        }
      }
    }
  }
}
