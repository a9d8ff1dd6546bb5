package sampo.client;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.Route;
import sampo.client.requests.Updates;
import sampo.client.transport.ClientHost;
import sampo.client.transport.ClientThreads;
import sampo.client.transport.SystemConfig;
import sampo.config.InvalidSettings;
import sampo.coordination.Leader;
import sampo.etcd.KeyRange;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeResponse;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tls.ClientContext;
import sampo.util.AbsentPekko;
import sampo.util.threads.Waits;

/// A client of a Sampo cluster, or of any etcd. Thread-safe; an application needs one instance.
///
/// [#connect] and [#builder] create a client that needs nothing else. [#create] creates one in an
/// actor system of the application, which needs remoting (`pekko.actor.provider` is `remote` or
/// `cluster`) at an address that members can reach; see [#config]. It cannot join the Pekko cluster
/// of the members.
///
/// With contact points, the client learns all members from the first one that it reaches, and as
/// long as it is used, also those that are added later. It sends requests to the leader if
/// possible, and to another member if one does not answer. With [ClientSettings#endpoints] it uses
/// any etcd cluster over gRPC, and needs no remoting. Requests and responses are etcd's
/// (https://etcd.io/docs/latest/learning/api/). If the cluster has auth enabled, the client needs a
/// user; see [ClientSettings#withUser].
///
/// Every returned stage completes with a response, with an [sampo.etcd.EtcdException] that contains
/// etcd's error, or with a [ClientException]. A request is sent to one member after another until
/// the timeout. A write takes effect at most once, however often it is sent: the client numbers its
/// writes, and the members remember the numbers. Over gRPC a write is sent once. It fails with
/// [ClientException.OutcomeUnknown] if no member has said until the timeout whether it was applied.
///
/// The client has threads of its own. What follows a stage (`thenApply` and the like) runs on
/// threads for such callbacks. One that blocks delays neither the client nor, for long, other
/// callbacks. A source runs where the application runs its stream.
///
/// Only contact points, and the methods that take or return an `ActorSystem` or a `Source`, need
/// Pekko on the class path.
///
/// The thread, the gRPC context and the deadline of a caller have no effect on its request.
///
/// When the client detects that the cluster was restored from a backup, watches report
/// [WatchUpdate.Compacted] and list again, and sessions end. With contact points, it follows a
/// cluster with another id only if that has the same peer URLs.
public final class SampoClient implements AutoCloseable {

  static {
    AbsentPekko.permitReflection();
  }

  /// Most leaders stop at once, and [#close] then returns without threads.
  private static final Duration LISTENERS_STOP_WITHIN = Duration.ofMillis(300);

  private final ClientHost host;
  private final ClientThreads threads;
  private final ClientSettings settings;
  private final Route router;
  private final ClientCalls calls;
  private final WatchSteps.Requests watchRequests;

  SampoClient(ClientHost host, ClientSettings settings, Route router) {
    this(host, settings, router, new ClientCalls(host, settings, router));
  }

  private SampoClient(ClientHost host, ClientSettings settings, Route router, ClientCalls calls) {
    this.host = host;
    this.threads = host.threads();
    this.settings = settings;
    this.router = router;
    this.calls = calls;
    this.watchRequests = new WatchRequests(threads, settings, router, calls);
  }

  static SampoClient overGrpc(
      ClientHost host, ClientSettings settings, @Nullable ClientContext tls) {
    return new SampoClient(
        host, settings.withRepeatWrites(false), new EndpointRouter(host.threads(), settings, tls));
  }

  /// Creates a client of members of Sampo or etcd, over gRPC. It works until it is closed, also in
  /// shutdown hooks. It does not wait for a member: each request does.
  ///
  /// @param endpoints client ports, as in [SampoClientBuilder#endpoints(String...)]
  /// @throws ClientException.WrongAddress if an endpoint is not an address
  /// @throws InvalidSettings if there is none
  public static SampoClient connect(String... endpoints) {
    return builder().endpoints(endpoints).connect();
  }

  /// Begins a client as that of [#connect], with TLS, a user, timeouts or contact points.
  public static SampoClientBuilder builder() {
    return new SampoClientBuilder();
  }

  /// Creates a client with the settings below `sampo.client` in the configuration of `system`.
  ///
  /// @param contactPoints the first members to contact, as `host:peer-port` or
  ///   `pekko://sampo@host:peer-port`; if empty, those of the configuration
  /// @throws ClientException.WrongAddress if a contact point is not an address
  /// @throws InvalidSettings if the actor system has no remoting, or a setting no effect
  public static SampoClient create(ActorSystem<?> system, String... contactPoints) {
    var settings = ClientSettings.of(system.settings().config());
    return create(
        system, contactPoints.length == 0 ? settings : settings.withContactPoints(contactPoints));
  }

  /// Creates a client.
  ///
  /// @throws ClientException.WrongAddress if a contact point is not an address
  /// @throws InvalidSettings if the actor system has no remoting, and the settings no endpoints; or
  ///   if a setting has no effect
  public static SampoClient create(ActorSystem<?> system, ClientSettings settings) {
    return WithPekko.create(system, settings);
  }

  /// A configuration for an actor system that the application shares with the client. Remoting gets
  /// any free port and frames as large as those of members, unless the application configures it
  /// otherwise. With the secret of the members (`sampo.client.peer-secret-file`), remoting uses
  /// TLS.
  ///
  /// Pekko ends the remoting of this actor system at SIGTERM, and with it the client, unless the
  /// application sets `pekko.jvm-shutdown-hooks = off`.
  public static Config config() {
    return SystemConfig.shared(
        ConfigFactory.defaultOverrides().withFallback(ConfigFactory.defaultApplication()));
  }

  /// A configuration as [#config], for an actor system of the client alone. That system runs until
  /// the application terminates it, also in shutdown hooks.
  ///
  /// @param application the configuration of the application, whose settings of the client, host
  ///   names and log level are used. Other Pekko settings for the client's actor system stand below
  ///   `sampo.client.pekko`.
  public static Config configOf(Config application) {
    return SystemConfig.separate(application);
  }

  /// Reads a range (`KV.Range`).
  public CompletionStage<RangeResponse> get(RangeRequest request) {
    return call(router, ClientRequest.of(request));
  }

  /// Reads one key.
  public CompletionStage<RangeResponse> get(ByteString key) {
    return get(RangeRequest.newBuilder().setKey(key).build());
  }

  /// Reads one key.
  public CompletionStage<RangeResponse> get(String key) {
    return get(ByteString.copyFromUtf8(key));
  }

  /// Writes one key (`KV.Put`).
  public CompletionStage<PutResponse> put(PutRequest request) {
    return call(router, ClientRequest.of(request));
  }

  /// Writes one key.
  public CompletionStage<PutResponse> put(ByteString key, ByteString value) {
    return put(PutRequest.newBuilder().setKey(key).setValue(value).build());
  }

  /// Writes one key.
  public CompletionStage<PutResponse> put(String key, String value) {
    return put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
  }

  /// Deletes the keys of a range (`KV.DeleteRange`).
  public CompletionStage<DeleteRangeResponse> delete(DeleteRangeRequest request) {
    return call(router, ClientRequest.of(request));
  }

  /// Deletes one key.
  public CompletionStage<DeleteRangeResponse> delete(ByteString key) {
    return delete(DeleteRangeRequest.newBuilder().setKey(key).build());
  }

  /// Deletes one key.
  public CompletionStage<DeleteRangeResponse> delete(String key) {
    return delete(ByteString.copyFromUtf8(key));
  }

  /// Runs a transaction (`KV.Txn`). A transaction that contains only ranges is treated as a read.
  public CompletionStage<TxnResponse> txn(TxnRequest request) {
    return call(router, ClientRequest.of(request));
  }

  /// Begins a transaction of conditions and operations, which [Transaction#run] sends.
  public Transaction transaction() {
    return new Transaction(this);
  }

  /// A number in one key that many processes count with.
  public Counter counter(String key) {
    return new Counter(this, key);
  }

  /// Compacts the history before a revision (`KV.Compact`).
  public CompletionStage<CompactionResponse> compact(CompactionRequest request) {
    return call(router, ClientRequest.of(request));
  }

  /// Compacts the history before `revision`.
  public CompletionStage<CompactionResponse> compact(long revision) {
    return compact(CompactionRequest.newBuilder().setRevision(revision).build());
  }

  /// The status of the leader, or of another member if the leader does not answer
  /// (`Maintenance.Status`).
  public CompletionStage<StatusResponse> status() {
    return call(router, ClientRequest.of(StatusRequest.getDefaultInstance()));
  }

  /// The status of the given member.
  ///
  /// @param member from the response of [#members]
  /// @throws ClientException.WrongAddress if its first peer URL is not an address
  public CompletionStage<StatusResponse> status(Member member) {
    return call(router.to(member), ClientRequest.of(StatusRequest.getDefaultInstance()));
  }

  /// The members of the cluster, linearizably (`Cluster.MemberList`).
  public CompletionStage<MemberListResponse> members() {
    return call(
        router, ClientRequest.of(MemberListRequest.newBuilder().setLinearizable(true).build()));
  }

  /// Watches keys (`Watch`). The source begins when it is run, and ends only with a failure or when
  /// it is cancelled.
  ///
  /// - It delivers each change once, in the order of revisions, also when members fail or the
  ///   leader changes. If a compaction has removed changes before they were delivered, it says so
  ///   and lists all pairs ([WatchUpdate.Compacted]).
  /// - It is never silent while the consumer wants updates. Without changes there is a
  ///   [WatchUpdate.Progress] about every half of `sampo.client.attempt-timeout`. If a member does
  ///   not answer, another one takes its place after that timeout. If none does for three times as
  ///   long, there is a [WatchUpdate.Interrupted].
  /// - Back-pressure reaches the member: it sends at most one message for each demand, and holds
  ///   nothing for a consumer that does not want more.
  ///
  /// The source fails with an [sampo.etcd.EtcdException] if the user may not read all of the keys,
  /// or no longer, with [ClientException.MemberFailed] if an event does not fit into a frame of
  /// remoting and the member is of 0.2.0 or earlier, and with [ClientException.Closed].
  ///
  /// @param request as in etcd: a key or a range, filters, whether events have the previous pair,
  ///   and the first revision; without one, all changes after the start of the source are
  ///   delivered, and the first update is a [WatchUpdate.Progress]. The other fields have no
  ///   effect.
  public Source<WatchUpdate, NotUsed> watch(WatchCreateRequest request) {
    return WithPekko.source(() -> updates(request, false));
  }

  /// Watches one key, from now on.
  public Source<WatchUpdate, NotUsed> watch(String key) {
    return watch(ofKey(key));
  }

  /// Lists all present pairs of the keys, and then watches them. The source begins with a
  /// [WatchUpdate.Listed], and is otherwise that of [#watch(WatchCreateRequest)]. A cache that
  /// applies all updates learns when it may be out of date.
  ///
  /// After a restore from a backup, the source lists again if the cluster has another id, a lower
  /// revision than the client has seen, or has compacted that revision. It cannot detect a restore
  /// that has kept the id and whose revision has already reached the old one.
  ///
  /// @param request its start revision has no effect
  public Source<WatchUpdate, NotUsed> listAndWatch(WatchCreateRequest request) {
    return WithPekko.source(() -> updates(request, true));
  }

  /// Lists and watches all keys that begin with a prefix.
  public Source<WatchUpdate, NotUsed> listAndWatch(String prefix) {
    return listAndWatch(ByteString.copyFromUtf8(prefix));
  }

  /// Lists and watches all keys that begin with a prefix.
  public Source<WatchUpdate, NotUsed> listAndWatch(ByteString prefix) {
    return listAndWatch(ofPrefix(prefix));
  }

  private static WatchCreateRequest ofKey(String key) {
    return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  static WatchCreateRequest ofPrefix(ByteString prefix) {
    return WatchCreateRequest.newBuilder()
        .setKey(prefix)
        .setRangeEnd(KeyRange.endOfPrefix(prefix))
        .build();
  }

  Updates<WatchUpdate> updates(WatchCreateRequest request, boolean isListed) {
    return WatchSteps.open(request, isListed, watchRequests);
  }

  /// Watches keys, as [#watch(WatchCreateRequest)], and passes the updates to a callback.
  public RunningWatch watch(WatchCreateRequest request, Consumer<? super WatchUpdate> callback) {
    return RunningWatch.start(inner(), updates(request, false), List::of, callback);
  }

  /// Watches one key, as [#watch(String)], and passes the updates to a callback.
  public RunningWatch watch(String key, Consumer<? super WatchUpdate> callback) {
    return watch(ofKey(key), callback);
  }

  /// Lists and watches a prefix, as [#listAndWatch(String)], and passes the updates to a callback.
  public RunningWatch listAndWatch(String prefix, Consumer<? super WatchUpdate> callback) {
    var updates = updates(ofPrefix(ByteString.copyFromUtf8(prefix)), true);
    return RunningWatch.start(inner(), updates, List::of, callback);
  }

  /// Passes the present state of the connection to a callback, and then each change. While it runs,
  /// it sends one small request every `sampo.client.knock-timeout`.
  public RunningWatch watchConnection(Consumer<? super ConnectionState> callback) {
    return RunningWatch.start(
        inner(), new ConnectionChecks(inner()), List::of, callback, threads.recipes());
  }

  /// Runs any source of this client, and passes its updates to a callback.
  ///
  /// @param watch from [#watch(WatchCreateRequest)], [KeySpace#listAndWatch()],
  ///   [#observeLeader(String)] and the like
  public <T> RunningWatch subscribe(Source<T, ?> watch, Consumer<? super T> callback) {
    return WithPekko.subscribe(host, inner(), watch, callback);
  }

  /// The keys that begin with a prefix, with keys and values of the application's types.
  ///
  /// @param keys encodes the part of the key after the prefix
  public <K, V> KeySpace<K, V> keySpace(String prefix, Codec<K> keys, Codec<V> values) {
    return new KeySpace<>(this, prefix, keys, values);
  }

  /// Grants a lease (`LeaseGrant`). Keys that are put with its id are deleted when it ends.
  ///
  /// @param ttl the time to live without a renewal, rounded up to seconds. Members raise it to
  ///   their minimum, which the response tells.
  public CompletionStage<LeaseGrantResponse> grantLease(Duration ttl) {
    return call(router, InnerClient.grant(ttl));
  }

  /// Ends a lease and deletes its keys (`LeaseRevoke`). Fails with LEASE_NOT_FOUND if it has ended
  /// already.
  public CompletionStage<LeaseRevokeResponse> revokeLease(long lease) {
    return call(router, ClientRequest.of(LeaseRevokeRequest.newBuilder().setID(lease).build()));
  }

  /// Renews a lease once (`LeaseKeepAlive`). [#openSession] does this again and again.
  ///
  /// @return the new time to live in seconds; as in etcd, 0 if the lease has ended
  public CompletionStage<LeaseKeepAliveResponse> keepLeaseAlive(long lease) {
    return call(router, ClientRequest.of(LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
  }

  /// Reads the remaining time of a lease (`LeaseTimeToLive`).
  ///
  /// @param keys whether the response has the keys of the lease
  /// @return the remaining time in seconds; as in etcd, -1 if the lease has ended
  public CompletionStage<LeaseTimeToLiveResponse> leaseTimeToLive(long lease, boolean keys) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(keys).build();
    return call(router, ClientRequest.of(request));
  }

  /// Grants a lease and keeps it alive, for locks, elections and keys that end with their owner.
  /// Most applications take [#session], which is replaced when it is lost.
  ///
  /// @param ttl the time after which others can take over when this process fails, as for
  ///   [#grantLease]. It should be a few seconds longer than an election of the members takes, so
  ///   that the session survives one.
  /// @return fails as a write does, and with [ClientException.SessionEnded] if the answer came too
  ///   late
  public CompletionStage<Session> openSession(Duration ttl) {
    return Session.openFor(this, inner(), ttl);
  }

  /// A session that is [AutoCloseable], that is replaced whenever it is lost, and whose callers
  /// wait for each other. It opens in the background.
  ///
  /// @param ttl as for [#openSession]
  public RenewingSession session(Duration ttl) {
    return RenewingSession.start(this, inner(), ttl);
  }

  InnerClient inner() {
    return new InnerClient(threads, settings, router, calls, watchRequests);
  }

  /// The leaders of an election, and each new value of a leader (`Observe`): first the present
  /// leader, if there is one. A slow consumer gets the latest only. Its failures are those of
  /// [#watch(WatchCreateRequest)].
  ///
  /// @param name as in [Session#campaign]
  public Source<KeyValue, NotUsed> observeLeader(String name) {
    return WithPekko.leaders(listAndWatch(name + "/"));
  }

  /// Asks who leads an election, or has a lock, linearizably.
  ///
  /// @param name as in [RenewingSession#leaderLatch(String, String)]
  /// @return empty if nobody does
  public CompletionStage<Optional<Leader>> leader(String name) {
    return get(LockRecipe.first(ByteString.copyFromUtf8(name)))
        .thenApply(found -> found.getKvsList().stream().findFirst().map(Candidates::leaderOf));
  }

  /// Passes the present result of [#leader] to a callback, and then each change of it. A slow
  /// callback may miss a leader. While no member responds there is no call, so the last leader may
  /// be out of date; see [#watchConnection].
  public RunningWatch watchLeader(String name, Consumer<? super Optional<Leader>> callback) {
    var updates = updates(ofPrefix(ByteString.copyFromUtf8(name + "/")), true);
    return RunningWatch.start(
        inner(), updates, new Candidates()::changes, callback, threads.recipes());
  }

  /// Passes the leaders of an election, as [#observeLeader(String)] has them, to a callback. It is
  /// not called when nobody leads, so most applications take [#watchLeader].
  public RunningWatch observeLeader(String name, Consumer<? super KeyValue> callback) {
    var updates = updates(ofPrefix(ByteString.copyFromUtf8(name + "/")), true);
    return RunningWatch.start(inner(), updates, new Candidates()::apply, callback);
  }

  /// This client with another timeout for each request, such as
  /// `client.withTimeout(Duration.ofSeconds(1)).get("a")`. Both share their connections and their
  /// limits, and closing one closes the other.
  public SampoClient withTimeout(Duration timeout) {
    return new SampoClient(host, settings.withTimeout(timeout), router, calls);
  }

  /// Tells an observer of each request from now on, also of those for watches and sessions.
  public void observe(RequestObserver observer) {
    calls.observe(observer);
  }

  /// A stage for the application, from one of [InnerClient].
  <T> CompletionStage<T> deliver(CompletionStage<T> inner) {
    return threads.deliver(inner);
  }

  /// As [#deliver], for the news of a loss, which waits for no other callback.
  <T> CompletionStage<T> signal(CompletionStage<T> inner) {
    return threads.signal(inner);
  }

  /// Completes after a short random time, so that clients that change the same key take turns.
  CompletionStage<Void> pauseForOthers() {
    return threads.pause(Duration.ofMillis(ThreadLocalRandom.current().nextInt(1, 20)));
  }

  private <R> CompletionStage<R> call(Route route, ClientRequest<R> request) {
    return calls.startFor(settings, route, request);
  }

  /// Ends all requests in flight: reads and watches with [ClientException.Closed], writes that were
  /// sent with [ClientException.OutcomeUnknown]. Later requests fail immediately with
  /// [ClientException.Closed]. Further calls have no effect.
  ///
  /// A client of [#connect] or [#builder] also ends its threads, and waits for that. An actor
  /// system of the application keeps running.
  ///
  /// While another thread holds a [sampo.coordination.FencedLock], or the listener of a leader has
  /// not stopped, that session and the threads of the client live on. This method waits only a
  /// moment for them.
  @Override
  public void close() {
    var sessions = calls.closeExceptSessions();
    try {
      Waits.interruptibly(sessions, LISTENERS_STOP_WITHIN);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    if (sessions.isDone()) {
      end();
    } else {
      sessions.thenRunAsync(this::end, threads.recipes());
    }
  }

  private void end() {
    calls.close();
    host.close();
  }
}
