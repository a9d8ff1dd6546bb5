package sampo.cli.connect;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.ReportClient.NoReport;
import sampo.cli.process.CommandFailed;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthStatusRequest;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.monitoring.insight.ClusterDiagnosis;
import sampo.monitoring.insight.Contact;
import sampo.monitoring.insight.Health;
import sampo.monitoring.insight.Silence;
import sampo.monitoring.insight.Silence.Kind;
import sampo.net.GrpcErrors;
import sampo.tools.client.Connection;
import sampo.tools.client.NoMemberResponds;

/// Reads what all members of a cluster say about themselves. One reachable member is enough.
///
/// 1. An endpoint lists the members.
/// 2. The first endpoint is asked for the reports of each, and gets them over its peer connections.
/// 3. If that fails or is slow, the other endpoints and the client URLs of that member are asked
///    too. They reach a member that is cut off from the first endpoint.
public final class MemberReports implements AutoCloseable {

  private static final Gson JSON = new Gson();
  private static final String HEALTH = "health";

  /// The time after which step 3 begins.
  private static final long HEAD_START_MILLIS = 500;

  private final ClientOptions options;
  private final Connection cluster;
  private final ReportClient client;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /// A member that has answered.
  ///
  /// @param answers by the names of the reports
  /// @param clockMillis by how much its clock is ahead of that of this machine
  public record Answer(String endpoint, Map<String, JsonObject> answers, long clockMillis) {

    public JsonObject report(String name) {
      return answers.getOrDefault(name, new JsonObject());
    }

    public <T> T as(String report, Class<T> type) {
      return JSON.fromJson(report(report), type);
    }
  }

  /// The answers of a cluster.
  ///
  /// @param silent why the other members have not answered, by their names
  public record Answers(List<Answer> members, Map<String, Silence> silent) {}

  /// A member, as in the report `members`.
  ///
  /// @param id in hexadecimal
  private record Listed(String id, String name, List<String> clientUrls) {

    long number() {
      return Long.parseUnsignedLong(id, 16);
    }
  }

  /// @param answer null if no endpoint has given it
  /// @param failures by endpoint
  private record Asked(Listed member, @Nullable Answer answer, Map<String, NoReport> failures) {}

  public MemberReports(ClientOptions options) {
    this.options = options;
    this.cluster = options.connectAllowingStale();
    this.client = new ReportClient(options, cluster);
  }

  /// Asks all members at the same time.
  ///
  /// @throws sampo.cli.process.NoMemberResponds if no member can be reached
  public Answers ask(String... reports) {
    return askAll(members(), reports);
  }

  /// The reports `health` of the members, and what each endpoint says of itself.
  ///
  /// @param failure why no member has given its report; null if one has
  public record Survey(
      Answers answers, List<Contact> contacts, @Nullable RuntimeException failure) {}

  /// Asks all members and all endpoints at the same time.
  public Survey survey() {
    var begun =
        options.endpoints().stream()
            .distinct()
            .map(each -> CompletableFuture.supplyAsync(() -> contact(each), threads))
            .toList();
    try {
      var members = membersAtAny(begun);
      var answers = askAll(members, HEALTH);
      var refusal = refusal(answers);
      var contacts = begun.stream().map(each -> named(each.join(), members)).toList();
      return new Survey(
          answers,
          contacts,
          refusal == null ? null : new CommandFailed(CommandFailed.BAD_CONNECTION, refusal));
    } catch (NoMemberResponds | CommandFailed | StatusRuntimeException failed) {
      return new Survey(
          new Answers(List.of(), Map.of()),
          begun.stream().map(CompletableFuture::join).toList(),
          failed);
    }
  }

  /// The first endpoint may reject a user whom another one accepts.
  private List<Listed> membersAtAny(List<CompletableFuture<Contact>> contacts) {
    try {
      return members();
    } catch (CommandFailed | StatusRuntimeException rejected) {
      var reporting =
          contacts.stream()
              .map(CompletableFuture::join)
              .filter(Contact.Reporting.class::isInstance)
              .map(Contact::endpoint)
              .toList();
      if (reporting.isEmpty()) {
        throw rejected;
      }
      return membersAt(reporting);
    }
  }

  private Contact contact(String endpoint) {
    try {
      return new Contact.Reporting(
          endpoint, JSON.fromJson(client.get(endpoint, HEALTH, 0), Health.class));
    } catch (NoReport none) {
      boolean isCompared =
          options.endpoints().size() > 1
              && (none.kind == Kind.REJECTS || none.kind == Kind.NO_REPORTS);
      var header = isCompared ? header(endpoint) : ResponseHeader.getDefaultInstance();
      var silence =
          new Silence(
              hex(header.getMemberId()),
              none.kind,
              String.valueOf(none.getMessage()),
              none.command);
      return new Contact.Silent(endpoint, hex(header.getClusterId()), silence);
    }
  }

  private static String hex(long id) {
    return id == 0 ? "" : Long.toHexString(id);
  }

  /// The ids of an endpoint without reports. `Status` needs no leader, and `AuthStatus` no login.
  private ResponseHeader header(String endpoint) {
    try {
      return cluster
          .at(endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
          .getHeader();
    } catch (StatusRuntimeException rejected) {
      try (var anonymous = options.connectWithoutUser(endpoint)) {
        return anonymous
            .at(endpoint, AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance())
            .getHeader();
      } catch (StatusRuntimeException unknown) {
        return ResponseHeader.getDefaultInstance();
      }
    }
  }

  /// An endpoint that tells no id stands for the member that advertises it.
  private Contact named(Contact contact, List<Listed> members) {
    if (contact instanceof Contact.Silent(var endpoint, var clusterId, var why)
        && why.id().isEmpty()) {
      for (var member : members) {
        if (urls(member).contains(endpoint)) {
          return new Contact.Silent(
              endpoint, clusterId, new Silence(member.id, why.kind(), why.reason(), why.command()));
        }
      }
    }
    return contact;
  }

  private Answers askAll(List<Listed> members, String... reports) {
    var begun =
        members.stream()
            .map(member -> CompletableFuture.supplyAsync(() -> ask(member, reports), threads))
            .toList();
    var all = begun.stream().map(CompletableFuture::join).toList();
    var answered = all.stream().filter(one -> one.answer != null).map(Asked::member).toList();
    var silent = new LinkedHashMap<String, Silence>();
    for (var one : all) {
      if (one.answer == null) {
        var name = one.member.name.isEmpty() ? one.member.id : one.member.name;
        silent.put(name, silence(one, answered));
      }
    }
    return new Answers(all.stream().map(Asked::answer).filter(Objects::nonNull).toList(), silent);
  }

  private List<Listed> members() {
    var list = MemberListRequest.newBuilder().setLinearizable(false).build();
    try {
      return cluster.read(ClusterGrpc.getMemberListMethod(), list).getMembersList().stream()
          .map(one ->
              new Listed(Long.toHexString(one.getID()), one.getName(), one.getClientURLsList()))
          .toList();
    } catch (StatusRuntimeException rejected) {

      if (GrpcErrors.is(EtcdError.USER_EMPTY, rejected.getStatus())) {
        throw new CommandFailed(
            CommandFailed.FAILED, "authentication is on: " + ReportClient.NEEDS_ROOT);
      }
      if (GrpcErrors.is(EtcdError.NOT_SUPPORTED_FOR_LEARNER, rejected.getStatus())) {
        return membersAt(options.endpoints());
      }
      throw rejected;
    }
  }

  private List<Listed> membersAt(List<String> endpoints) {
    var reasons = new ArrayList<String>();
    for (var endpoint : endpoints) {
      try {
        return List.of(JSON.fromJson(client.get(endpoint, "members", 0), Listed[].class));
      } catch (NoReport failed) {
        reasons.add(failed.getMessage());
      }
    }
    throw new CommandFailed(CommandFailed.FAILED, String.join("; ", reasons));
  }

  private List<String> urls(Listed member) {
    return member.clientUrls.stream().map(options::endpoint).toList();
  }

  private Asked ask(Listed member, String... reports) {
    var failures = new ConcurrentHashMap<String, NoReport>();
    var failed = new CountDownLatch(1);
    var attempts = new ArrayList<Callable<Answer>>();
    var endpoints = Stream.concat(options.endpoints().stream(), urls(member).stream()).distinct();
    for (var endpoint : endpoints.toList()) {
      long delay = attempts.isEmpty() ? 0 : HEAD_START_MILLIS;
      attempts.add(() -> {
        var _ = failed.await(delay, TimeUnit.MILLISECONDS);
        try {
          return read(member, endpoint, reports);
        } catch (NoReport failure) {
          failures.put(endpoint, failure);
          failed.countDown();
          throw failure;
        }
      });
    }
    try {
      return new Asked(member, threads.invokeAny(attempts), failures);
    } catch (ExecutionException all) {
      return new Asked(member, null, failures);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new Asked(member, null, failures);
    }
  }

  /// Each request names the member, because its client URL may lead to another one, as `localhost`
  /// does.
  private Answer read(Listed member, String endpoint, String... reports) {
    var answers = new LinkedHashMap<String, JsonObject>();
    long clock = 0;
    for (var report : reports) {
      long began = System.currentTimeMillis();
      var answer = client.get(endpoint, report, member.number()).getAsJsonObject();
      if (answer.has("time")) {
        long time = answer.get("time").getAsLong();
        clock = ClusterDiagnosis.clockMillis(time, began, System.currentTimeMillis());
      }
      answers.put(report, answer);
    }
    return new Answer(urls(member).stream().findFirst().orElse(endpoint), answers, clock);
  }

  /// Only the member's own URLs tell something about it. If no member has answered, the endpoints
  /// tell why.
  private Silence silence(Asked asked, List<Listed> answered) {
    var own = urls(asked.member).stream();
    var failure =
        (answered.isEmpty() ? Stream.concat(options.endpoints().stream(), own) : own)
            .map(asked.failures::get)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(new NoReport(Kind.NO_RESPONSE, "no report over the peer connections"));
    boolean isUnknown = failure.kind == Kind.NOT_RUNNING && !isAnyReachable(answered);
    return new Silence(
        asked.member.id,
        isUnknown ? Kind.NO_RESPONSE : failure.kind,
        String.valueOf(failure.getMessage()),
        failure.command);
  }

  /// Whether advertised URLs work from this machine. Behind a tunnel they do not.
  private boolean isAnyReachable(List<Listed> running) {
    for (var url : running.stream().flatMap(member -> urls(member).stream()).toList()) {
      try {
        var _ = client.get(url, "members", 0);
        return true;
      } catch (NoReport unreachable) {
        // The next one may be reachable.
      }
    }
    return false;
  }

  /// The reason why all members have refused; null if one has answered.
  public static @Nullable String refusal(Answers answers) {
    return answers.members().isEmpty()
        ? answers.silent().values().stream()
            .map(Silence::reason)
            .distinct()
            .collect(Collectors.joining("; "))
        : null;
  }

  @Override
  public void close() {
    threads.shutdownNow();
    client.close();
    cluster.close();
  }
}
