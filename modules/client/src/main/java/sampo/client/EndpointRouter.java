package sampo.client;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.client.requests.Route;
import sampo.client.transport.ClientLogin;
import sampo.client.transport.ClientThreads;
import sampo.client.transport.GrpcMember;
import sampo.client.transport.GrpcWatches;
import sampo.client.transport.MemberConnection;
import sampo.config.InvalidSettings;
import sampo.etcd.etcdserverpb.Member;
import sampo.tls.ClientContext;

/// Sends the requests of a client to the first endpoint that is reachable, over gRPC. Thread-safe.
///
/// Only the endpoints of the settings are used. The members of etcd advertise addresses too, but
/// often addresses that work only on their own host: the default is `localhost`.
final class EndpointRouter implements Route {

  private final Map<GrpcMember, MemberConnection> connections = new LinkedHashMap<>();
  private final GrpcWatches watches = new GrpcWatches();
  private final ClientLogin login;
  private final ClientThreads threads;

  /// @param tls replaces the PEM files of the settings; null for those
  /// @throws sampo.tls.InvalidTls if a PEM file cannot be used
  /// @throws InvalidSettings if there are PEM files, and no endpoint has TLS
  EndpointRouter(ClientThreads threads, ClientSettings settings, @Nullable ClientContext tls) {
    this.threads = threads;
    Supplier<ClientContext> context = tls == null ? settings.endpoints()::files : () -> tls;
    refuseUnusedFiles(settings.endpoints());
    this.login = settings.login(threads.time());
    for (var url : settings.endpoints().urls()) {
      var member = new GrpcMember(url, context, threads, watches);
      member.atLostConnection(login::connectionLost);
      connections.put(
          member, new MemberConnection(member, settings.knockTimeout(), login, threads.time()));
    }
  }

  /// Somebody who sets PEM files expects TLS.
  private static void refuseUnusedFiles(ClientSettings.Endpoints endpoints) {
    boolean hasFiles =
        Stream.of(endpoints.trusted(), endpoints.certificate(), endpoints.key())
            .anyMatch(Objects::nonNull);
    if (hasFiles && endpoints.urls().stream().noneMatch(GrpcMember::hasTls)) {
      throw new InvalidSettings(
          "sampo.client.tls has no effect: no URL of sampo.client.endpoints begins with https://");
    }
  }

  /// The first reachable endpoint in the order of the settings, but a learner only if there is
  /// nobody else.
  @Override
  public @Nullable MemberConnection next(Set<MemberConnection> tried) {
    return connections.entrySet().stream()
        .filter(entry -> entry.getValue().isReachable() && !tried.contains(entry.getValue()))
        .min(Comparator.comparing(entry -> entry.getKey().isLearner()))
        .map(Map.Entry::getValue)
        .orElse(null);
  }

  /// Waits for the answers of all endpoints if only learners answer.
  @Override
  public CompletionStage<Boolean> search() {
    var found = new CompletableFuture<Boolean>();
    var checks =
        connections.entrySet().stream()
            .map(entry ->
                entry
                    .getValue()
                    .check()
                    .thenAccept(isThere -> {
                      if (isThere && !entry.getKey().isLearner()) {
                        found.complete(true);
                      }
                    })
                    .toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    CompletableFuture.allOf(checks)
        .thenRun(() ->
            found.complete(connections.values().stream().anyMatch(MemberConnection::isReachable)));
    return found;
  }

  @Override
  public boolean hasOthers() {
    return connections.size() > 1;
  }

  @Override
  public CompletionStage<Boolean> hangs(MemberConnection connection, Duration patience) {
    var own = connection.check().toCompletableFuture();
    var others =
        connections.entrySet().stream()
            .filter(entry -> entry.getValue() != connection && !entry.getKey().isLearner())
            .map(entry -> entry.getValue().check().toCompletableFuture())
            .toList();
    return threads
        .pause(patience)
        .thenApply(passed -> {
          boolean hangs =
              !own.getNow(false) && others.stream().anyMatch(other -> other.getNow(false));
          if (hangs) {
            connection.markUnreachable("did not answer within " + patience.toMillis() + " ms");
          }
          return hangs;
        });
  }

  @Override
  public void endWatch(long watch) {
    watches.end(watch);
  }

  @Override
  public void noAnswer(MemberConnection connection) {
    login.noResponse();
  }

  @Override
  public void sawTerm(long term) {}

  @Override
  public Route to(Member member) {
    return connections.entrySet().stream()
        .filter(entry -> member.getClientURLsList().contains(entry.getKey().toString()))
        .map(entry -> new Route.Single(entry.getValue(), this))
        .findFirst()
        .orElseThrow(() ->
            new ClientException.WrongAddress(
                "no client URL of member %x is in sampo.client.endpoints"
                    .formatted(member.getID())));
  }

  @Override
  public boolean isHopeless(boolean isOver) {
    return MemberConnection.areHopeless(connections.values(), isOver);
  }

  @Override
  public String describe() {
    return connections.values().stream()
        .map(MemberConnection::describe)
        .collect(Collectors.joining("; "));
  }

  @Override
  public void close() {
    watches.close();
    connections.keySet().forEach(GrpcMember::close);
  }
}
