package simulation;

import checkers.Property;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.fairness.Flow;
import sampo.service.ReadRights;
import sampo.service.request.Caller;
import sampo.service.request.Permissions;
import sampo.state.auth.AccessCheck;
import sampo.state.auth.AuthStore;
import sampo.state.auth.Principal;
import sampo.state.mvcc.Store;
import sampo.state.watch.Hub;
import sampo.state.watch.ResponseSink;
import sampo.state.watch.WatchStream;

/// A client that watches one key at a time in the name of a user whose rights change. A member may
/// send it events only while the users and roles that this member has applied permit it, and must
/// cancel the watcher otherwise.
final class GuestWatcher {

  private final SimulatedCluster cluster;
  private final Knowledge known;
  private final RandomGenerator random;
  private final Function<Store, Hub> hubs;
  private @Nullable SimulatedMember member;
  private @Nullable Store store;
  private @Nullable AuthStore users;
  private @Nullable WatchStream stream;
  private WatchCreateRequest watched = WatchCreateRequest.getDefaultInstance();
  private boolean watching;
  private boolean stays;

  GuestWatcher(
      SimulatedCluster cluster,
      Knowledge known,
      RandomGenerator random,
      Function<Store, Hub> hubs) {
    this.cluster = cluster;
    this.known = known;
    this.random = random;
    this.hubs = hubs;
  }

  void start() {
    act();
  }

  /// From now on the client keeps its stream, so that the member has to cancel its watcher.
  void stay() {
    stays = true;
  }

  private void act() {
    if (stream == null
        || member == null
        || member.store() != store
        || (!stays && random.nextInt(20) == 0)) {
      reconnect();
    } else if (!watching) {
      create(stream);
    }
    cluster
        .eventQueue()
        .after(
            Chance.exponential(cluster.weather().clients().pause().toNanos(), random), this::act);
  }

  private void reconnect() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
    watching = false;
    var chosen = cluster.members().get(random.nextInt(cluster.members().size()));
    var its = chosen.store();
    var auth = chosen.users();
    if (its == null || auth == null) {
      return;
    }
    member = chosen;
    store = its;
    users = auth;
    var caller = new Caller(Runnable::run, new Caller.Credentials(null, RightsChanger.GUEST));
    stream =
        new WatchStream(
            hubs.apply(its),
            new Sink(),
            revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
            new ReadRights(new Permissions(auth, auth.tokens()), caller),
            task -> cluster.eventQueue().after(0, () -> runWhile(chosen, its, task)),
            "",
            Flow.LOCAL);
  }

  private static void runWhile(SimulatedMember member, Store store, Runnable task) {
    if (member.store() == store) {
      task.run();
    }
  }

  private void create(WatchStream open) {
    watched =
        WatchCreateRequest.newBuilder()
            .setKey(known.someKey(random))
            .setStartRevision(Math.max(1, known.revision() - random.nextInt(10)))
            .build();
    open.request(WatchRequest.newBuilder().setCreateRequest(watched).build());
  }

  private void receive(WatchResponse response) {
    if (response.getCanceled()) {
      watching = false;
      if (!response.getCancelReason().isEmpty() && !response.getCreated()) {
        cluster.tally().add("watchers canceled by changes of rights");
        expect(false);
      }
    } else if (response.getCreated()) {
      watching = true;
    } else {
      cluster.tally().add("events for a guest", response.getEventsCount());
      expect(true);
    }
  }

  /// Checks a decision of the member, and that it has canceled the watcher if it had to.
  private void expect(boolean permitted) {
    if (isPermitted() != permitted) {
      throw Property.WATCH_RIGHTS.violation(
          "%s %s a watcher of %s"
              .formatted(
                  member,
                  permitted
                      ? "sends events to a guest without rights for"
                      : "cancels, for a guest,",
                  watched.getKey().toStringUtf8()));
    }
  }

  private boolean isPermitted() {
    if (users == null) {
      return false;
    }
    var state = users.state();
    try {
      new AccessCheck(state, new Principal.Named(RightsChanger.GUEST, state.revision()))
          .requireRead(new KeyRange.OneKey(watched.getKey()));
      return true;
    } catch (EtcdException refused) {
      return false;
    }
  }

  /// Whether the member still has a watcher that it must have canceled.
  boolean isOverdue() {
    return watching && member != null && member.store() == store && !isPermitted();
  }

  private final class Sink implements ResponseSink {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(WatchResponse response) {
      receive(response);
    }

    @Override
    public void fail(RuntimeException why) {
      cluster.fail(why);
    }
  }
}
