package simulation;

import checkers.Property;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.fairness.Flow;
import sampo.state.watch.ResponseSink;
import sampo.state.watch.WatchPermission;
import sampo.state.watch.WatchStream;
import simulation.LifeExcuses.Position;

/// A cache of the key of a [LifeClient], as Kubernetes keeps one. Like such a client, it knows
/// nothing of histories but their revisions.
///
/// 1. It reads the key, and watches from the next revision.
/// 2. When its member ends, and now and then without a reason, it resumes at any member.
/// 3. When its revision is compacted, it begins with step 1 again.
///
/// Each event must follow the last one, and at the end of an episode none may be missing. So a
/// recovery that loses writes or events must send the watcher to step 3.
final class LifeWatcher {

  private static final int SECONDS_TO_CATCH_UP = 2;

  private final Installation cluster;
  private final Life life;

  /// Null in step 1.
  private @Nullable Position position;

  private @Nullable Connection connection;

  LifeWatcher(Installation cluster) {
    this.cluster = cluster;
    this.life = cluster.life;
  }

  /// The revision after which it resumes; 0 if it reads first.
  long revision() {
    return position == null ? 0 : position.revision();
  }

  void step() {
    if (life.oneIn(5)) {
      disconnect();
    } else {
      resume();
    }
  }

  private void disconnect() {
    if (connection != null) {
      connection.stream.close();
      connection = null;
    }
  }

  private void resume() {
    var running = cluster.those(each -> each.member != null);
    if (position == null) {
      cluster.client.read(this::loaded);
    } else if ((connection == null || !connection.isOpen()) && !running.isEmpty()) {
      disconnect();
      connection = new Connection(life.pick(running));
      var create =
          WatchCreateRequest.newBuilder().setKey(LifeClient.KEY).setStartRevision(revision() + 1);
      connection.stream.request(WatchRequest.newBuilder().setCreateRequest(create).build());
    }
  }

  private void loaded(Position read) {
    if (position == null) {
      position = read;
      resume();
    }
  }

  private void reload() {
    disconnect();
    position = null;
  }

  private void receive(LifeHost host, WatchResponse response) {
    if (response.getCompactRevision() > 0) {
      life.count(host, "watchers told of a compaction");
      reload();
    }
    for (var event : response.getEventsList()) {
      var next =
          new Position(life.writeOf(event.getKv().getValue()), event.getKv().getModRevision());
      life.tally.add("events");
      life.detail(() -> "%s sends the event of %s".formatted(host, next));
      if (next.write().parent != position.write()
          && !cluster.checker.excuses.coverRevision(next, position)) {
        life.fail(
            next.write().sharesHistory(position.write())
                ? Property.WATCH_GUARANTEES
                : Property.WATCHER_KEEPS_HISTORY,
            "%s sends the event of %s to a watcher at %s".formatted(host, next, position));
      }
      position = next;
    }
  }

  /// Waits until the watcher has a write that all members have applied.
  void catchUp(Position last) {
    boolean hasIt =
        life.await(
            SECONDS_TO_CATCH_UP,
            () -> {
              resume();
              return position != null && position.write().contains(last.write());
            });
    if (!hasIt) {
      if (revision() < last.revision() || !cluster.checker.excuses.coverRevision(last, position)) {
        throw Property.WATCHERS_CATCH_UP.violation(
            "a watcher at %s hears nothing of %s".formatted(position, last));
      }
      reload();
    }
  }

  /// A stream at one process of a member.
  private final class Connection implements ResponseSink {
    private final LifeHost host;
    private final LifeMember member;
    private final WatchStream stream;

    Connection(LifeHost host) {
      this.host = host;
      this.member = host.member;
      this.stream =
          new WatchStream(
              member.hub,
              this,
              revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
              WatchPermission.FREE,
              member::nextTurn,
              "",
              Flow.LOCAL);
    }

    boolean isOpen() {
      return host.member == member;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(WatchResponse response) {
      member.nextTurn(() -> {
        if (connection == this) {
          receive(host, response);
        }
      });
    }

    @Override
    public void fail(RuntimeException why) {
      member.callbackFailed(why);
    }
  }
}
