package sampo.client;

import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.Route;
import sampo.client.transport.ClientLogin;
import sampo.client.transport.MemberConnection;
import sampo.client.transport.RemotingMember;
import sampo.client.transport.SystemThreads;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.util.threads.JvmShutdown;
import sampo.util.time.Time;

/// Chooses the member for each request of a client: the leader if it is reachable. Thread-safe.
///
/// The client learns the members from etcd's MemberList and the leader from etcd's Status. It
/// repeats both requests
/// - when no member is reachable,
/// - when a member does not answer,
/// - when a response comes from a later term than that of the known leader,
/// - every ten `knock-timeout`, as long as there are responses. Members may have been added in the
///   same term, and if those that the client knows are removed, nobody tells it about the others.
final class MemberRouter implements Route {

  private static final int KNOCK_TIMEOUTS_PER_SEARCH = 10;

  /// The last known state of the cluster.
  ///
  /// @param cluster the cluster id; 0 before a member has answered
  /// @param members by id; empty before a member has answered
  /// @param leader the id of the leader; 0 if none is known
  /// @param term the term of the leader
  private record ClusterView(long cluster, Map<Long, Member> members, long leader, long term) {
    static final ClusterView EMPTY = new ClusterView(0, Map.of(), 0, 0);

    /// Whether a response comes from this cluster. The first response decides which cluster it is.
    boolean knows(ResponseHeader header) {
      return cluster == 0 || cluster == header.getClusterId();
    }

    /// Whether another cluster has a quorum at exactly the addresses of this one, as after a
    /// restore. This one can then have none.
    boolean isReplacedBy(MemberListResponse list, StatusResponse status) {
      return !knows(list.getHeader())
          && status.getLeader() != 0
          && peerUrls(members.values()).equals(peerUrls(list.getMembersList()));
    }

    private static Set<String> peerUrls(Collection<Member> members) {
      return members.stream()
          .flatMap(member -> member.getPeerURLsList().stream())
          .collect(Collectors.toSet());
    }

    ClusterView with(MemberListResponse list) {
      Map<Long, Member> byId =
          list.getMembersList().stream().collect(Collectors.toMap(Member::getID, m -> m));
      return new ClusterView(list.getHeader().getClusterId(), byId, leader, term);
    }

    ClusterView with(StatusResponse status) {
      long said = status.getHeader().getRaftTerm();
      return status.getLeader() == 0 || said < term
          ? this
          : new ClusterView(cluster, members, status.getLeader(), said);
    }
  }

  private final ActorSystem<?> system;
  private final ClientSettings settings;
  private final ClientLogin login;
  private final Time time;
  private final List<Address> contacts;
  private final Map<Address, MemberConnection> connections = new ConcurrentHashMap<>();
  private final AtomicReference<ClusterView> view = new AtomicReference<>(ClusterView.EMPTY);
  private final AtomicReference<@Nullable CompletableFuture<Boolean>> searching =
      new AtomicReference<>();
  private final AtomicLong lastSearchNanos;

  /// @throws ClientException.WrongAddress if a contact point is not an address
  MemberRouter(ActorSystem<?> system, ClientSettings settings) {
    this.system = system;
    this.time = SystemThreads.of(system).threads().time();
    this.settings = settings;
    this.login = settings.login(time);
    this.contacts = settings.contactPoints().stream().map(ClientAddresses::ofContactPoint).toList();
    this.lastSearchNanos = new AtomicLong(time.nanoTime());
    contacts.forEach(this::connectionTo);
  }

  private MemberConnection connectionTo(Address address) {
    return connections.computeIfAbsent(
        address,
        where ->
            new MemberConnection(
                new RemotingMember(system, where), settings.knockTimeout(), login, time));
  }

  /// The connection to a member of the member list.
  ///
  /// @throws ClientException.WrongAddress if its peer URL is not an address
  MemberConnection connectionTo(Member member) {
    if (member.getPeerURLsCount() == 0) {
      throw new ClientException.WrongAddress("member %x has no peer URL".formatted(member.getID()));
    }
    return connectionTo(ClientAddresses.ofPeerUrl(member.getPeerURLs(0)));
  }

  /// The first reachable member, in this order: the leader, other voters, learners. Null before a
  /// member has returned the member list.
  @Override
  public @Nullable MemberConnection next(Set<MemberConnection> tried) {
    var now = Objects.requireNonNull(view.get());
    var leader = Stream.ofNullable(now.members.get(now.leader));
    var voters = now.members.values().stream().filter(member -> !member.getIsLearner());
    var learners = now.members.values().stream().filter(Member::getIsLearner);
    return Stream.of(leader, voters, learners)
        .flatMap(members -> members)
        .map(this::connectionTo)
        .filter(connection -> connection.isReachable() && !tried.contains(connection))
        .findFirst()
        .orElse(null);
  }

  /// A later term may have another leader.
  @Override
  public void sawTerm(long term) {
    if (term > Objects.requireNonNull(view.get()).term) {
      searchSoon();
    } else {
      searchAfter(settings.knockTimeout().multipliedBy(KNOCK_TIMEOUTS_PER_SEARCH));
    }
  }

  @Override
  public void noAnswer(MemberConnection connection) {
    searchSoon();
  }

  private void searchSoon() {
    searchAfter(settings.knockTimeout());
  }

  /// Starts a search unless the last one began less than `pause` ago.
  private void searchAfter(Duration pause) {
    long last = lastSearchNanos.get();
    long now = time.nanoTime();
    if (now - last > pause.toNanos() && lastSearchNanos.compareAndSet(last, now)) {
      var unused = search();
    }
  }

  /// Searches for the members and the leader. Concurrent callers share one search.
  ///
  /// @return completes with true when the first member has answered, and with false if none does;
  ///   never fails
  @Override
  public CompletionStage<Boolean> search() {
    var mine = new CompletableFuture<Boolean>();
    var others = searching.compareAndExchange(null, mine);
    if (others != null) {
      return others;
    }
    lastSearchNanos.set(time.nanoTime());
    askAll()
        .whenComplete((found, failure) -> {
          searching.set(null);
          mine.complete(failure == null && found);
        });
    return mine;
  }

  private CompletionStage<Boolean> askAll() {
    var first = new CompletableFuture<Boolean>();
    var asked =
        connections.values().stream()
            .map(connection -> ask(connection, first).toCompletableFuture());
    CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .whenComplete((all, failure) -> first.complete(false));
    return first;
  }

  /// Asks one member for the member list and the leader.
  ///
  /// @param first is completed with true if the member answers
  /// @return completes when the member has answered or has failed to; never fails
  private CompletionStage<Void> ask(MemberConnection connection, CompletableFuture<Boolean> first) {
    return connection
        .ready()
        .thenCompose(open -> {
          if (!open) {
            return CompletableFuture.<Void>completedFuture(null);
          }
          var members = read(connection, ClientRequest.of(MemberListRequest.getDefaultInstance()));
          var status = read(connection, ClientRequest.of(StatusRequest.getDefaultInstance()));
          return members.thenAcceptBoth(
              status,
              (list, said) -> {
                if (note(list, said)) {
                  first.complete(true);
                } else {
                  connection.markUnreachable("is of another cluster than the members asked before");
                }
              });
        })
        .exceptionally(failure -> null);
  }

  /// Updates the known state of the cluster.
  ///
  /// @return false if the responses come from another cluster
  private boolean note(MemberListResponse list, StatusResponse status) {
    var before =
        view.getAndUpdate(known -> {
          var base = known.isReplacedBy(list, status) ? ClusterView.EMPTY : known;
          return base.knows(list.getHeader()) ? base.with(list).with(status) : known;
        });
    if (!before.knows(list.getHeader()) && !before.isReplacedBy(list, status)) {
      return false;
    }
    for (var member : list.getMembersList()) {
      if (!before.members.containsKey(member.getID())) {
        var unused = connectionTo(member).ready();
      }
    }
    return true;
  }

  private <R> CompletionStage<R> read(MemberConnection connection, ClientRequest<R> request) {
    return connection
        .ask(request.kind(), request.bytes(), null, settings.attemptTimeout())
        .thenApply(answer -> {
          if (answer instanceof AskProtocol.Refused refused) {
            connection.refused(refused.error());
          }
          if (!(answer instanceof AskProtocol.Done done)) {
            throw new IllegalStateException(connection + " answered " + answer);
          }
          try {
            return request.parse(done.response());
          } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalStateException(connection + " sent a malformed response", malformed);
          }
        });
  }

  @Override
  public Route to(Member member) {
    return new Route.Single(connectionTo(member), this);
  }

  /// Members keep nothing for a watch between two requests.
  @Override
  public void endWatch(long watch) {}

  /// Remoting belongs to the actor system.
  @Override
  public void close() {}

  @Override
  public boolean isHopeless(boolean isOver) {
    return MemberConnection.areHopeless(connections.values(), isOver);
  }

  @Override
  public Optional<EtcdError> rejection() {
    // One member without a leader must not hide that the others reject the password.
    return connections.values().stream()
        .flatMap(each -> each.rejection().stream())
        .min(Comparator.comparing(error -> error != EtcdError.AUTH_FAILED));
  }

  @Override
  public String describe() {
    if (system.settings().config().getBoolean("pekko.jvm-shutdown-hooks")
        && JvmShutdown.hasBegun()) {
      return "the JVM is shutting down, and Pekko's shutdown hook ends remoting: set"
          + " pekko.jvm-shutdown-hooks = off, or use SampoClient.configOf(...)";
    }
    return connections.isEmpty()
        ? "no contact points are given (sampo.client.contact-points)"
        : connections.values().stream()
            .map(MemberConnection::describe)
            .collect(Collectors.joining("; "));
  }
}
