package sampo.state.watch;

import java.util.function.UnaryOperator;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.WatchCancelRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchProgressRequest;
import sampo.etcd.etcdserverpb.WatchRequest;

/// Creates the requests of clients on a watch stream.
public final class Requests {

  private Requests() {}

  /// A watcher of one key.
  public static WatchRequest watch(String key, UnaryOperator<WatchCreateRequest.Builder> more) {
    var create = WatchCreateRequest.newBuilder().setKey(WatchedStore.utf8(key));
    return WatchRequest.newBuilder().setCreateRequest(more.apply(create)).build();
  }

  /// A watcher of one key from now on.
  public static WatchRequest watch(String key) {
    return watch(key, create -> create);
  }

  /// A watcher of one key from a revision on.
  public static WatchRequest watchFrom(long revision, String key) {
    return watch(key, create -> create.setStartRevision(revision));
  }

  /// A watcher of all keys.
  public static WatchRequest watchAll(UnaryOperator<WatchCreateRequest.Builder> more) {
    return watch("", create -> more.apply(create.setRangeEnd(KeyRange.ZERO_BYTE)));
  }

  public static WatchRequest cancel(long id) {
    return WatchRequest.newBuilder()
        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
        .build();
  }

  public static WatchRequest progress() {
    return WatchRequest.newBuilder()
        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
        .build();
  }
}
