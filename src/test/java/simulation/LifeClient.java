package simulation;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Consumer;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import simulation.LifeExcuses.Position;

/// The client of an [Installation]. About once a second it
///
/// 1. writes at a member that has a leader,
/// 2. reads at any member, and again at any member as soon as that write is acknowledged, and
/// 3. lets its [LifeWatcher] take a step.
///
/// All writes replace one key, and the value names the [LifeWrite]. So each read and each event
/// tells the whole history of its store. [LifeChecker] checks the responses.
final class LifeClient {

  static final ByteString KEY = ByteString.copyFromUtf8("last");

  final LifeWatcher watcher;
  private final Installation cluster;
  private final Life life;

  LifeClient(Installation cluster) {
    this.cluster = cluster;
    this.life = cluster.life;
    this.watcher = new LifeWatcher(cluster);
    actRepeatedly();
  }

  private void actRepeatedly() {
    life.queue.after(
        life.random.nextLong(2 * Life.SECOND),
        () -> {
          var led =
              cluster.those(each -> each.member != null && each.member.status.leader() != null);
          if (!led.isEmpty()) {
            write(life.pick(led), _ -> read(_ -> {}));
          }
          read(_ -> {});
          watcher.step();
          actRepeatedly();
        });
  }

  /// @param host one whose member runs
  void write(LifeHost host, Consumer<Position> acknowledged) {
    var member = host.member;
    var before = cluster.checker.newest();
    var value = LifeWrite.value(life.nextNumber());
    var _ =
        member
            .kv
            .put(PutRequest.newBuilder().setKey(KEY).setValue(value).build())
            .thenAccept(response ->
                member.nextTurn(() -> {
                  var now = new Position(life.writeOf(value), response.getHeader().getRevision());
                  cluster.checker.acknowledged(host, now, before);
                  acknowledged.accept(now);
                }));
  }

  /// Sends a linearizable read to any member that runs.
  void read(Consumer<Position> answered) {
    List<LifeHost> running = cluster.those(each -> each.member != null);
    if (running.isEmpty()) {
      return;
    }
    var host = life.pick(running);
    var member = host.member;
    var before = cluster.checker.newest();
    var _ =
        member
            .kv
            .range(RangeRequest.newBuilder().setKey(KEY).build())
            .thenAccept(response ->
                member.nextTurn(() -> {
                  var last =
                      response.getKvsCount() == 0
                          ? LifeWrite.NONE
                          : life.writeOf(response.getKvs(0).getValue());
                  var now = new Position(last, response.getHeader().getRevision());
                  cluster.checker.read(host, now, before);
                  answered.accept(now);
                }));
  }
}
