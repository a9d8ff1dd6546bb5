package sampo.state.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.state.watch.Requests.watch;
import static sampo.state.watch.Requests.watchFrom;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchResponse;

/// A watcher ends when its client loses the permission to read its keys.
final class WatchRightsTest {

  private static final String DENIED =
      "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

  private final WatchedStore store = new WatchedStore();
  private final RecordingClient client = new RecordingClient();
  private final Rights rights = new Rights();
  private final WatchStream stream = store.open(client, rights, Runnable::run);

  /// The keys that nobody may read.
  private static final class Rights implements WatchPermission {
    private final Set<ByteString> secret = new HashSet<>();
    private Object basis = new Object();

    void hide(String key) {
      secret.add(ByteString.copyFromUtf8(key));
      basis = new Object();
    }

    @Override
    public void check(ByteString key, ByteString rangeEnd) {
      if (secret.contains(key)) {
        throw EtcdError.PERMISSION_DENIED.exception();
      }
    }

    @Override
    public Object basis() {
      return basis;
    }

    @Override
    public boolean stillCovers(KeyRange keys) {
      return !(keys instanceof KeyRange.OneKey(var key) && secret.contains(key));
    }
  }

  @Test
  void aRefusalHasTheErrorTextOfEtcd() {
    rights.hide("a");
    stream.request(watch("a"));
    store.put("a", "secret");
    assertThat(client.lines()).containsExactly("-1 created canceled: " + DENIED + " @1");
  }

  @Test
  void noEventFollowsTheLossOfAPermission() {
    stream.request(watch("a"));
    stream.request(watch("b"));
    rights.hide("a");
    store.put("a", "secret");
    store.put("b", "public");
    assertThat(client.lines())
        .containsExactly(
            "0 created @1",
            "1 created @1",
            "0 canceled: " + DENIED + " @2",
            "1 @3: 3 put b=public");
  }

  @Test
  void anIdleWatcherIsCanceledAtOnce() {
    stream.request(watch("a"));
    rights.hide("a");
    store.hub().permissionsChanged();
    assertThat(client.lines()).containsExactly("0 created @1", "0 canceled: " + DENIED + " @1");
  }

  /// A client that does not read is not sent anything, but its watchers must not survive.
  @Test
  void aSlowClientIsToldWhenItReadsAgain() {
    stream.request(watch("a"));
    client.stopReading();
    store.put("a", "1");
    rights.hide("a");
    store.hub().permissionsChanged();
    assertThat(client.lines()).containsExactly("0 created @1");
    client.readOn();
    stream.run();
    assertThat(client.lines()).containsExactly("0 canceled: " + DENIED + " @2");
  }

  @Test
  void aChangeDuringTheDeliveryOfAWindowCounts() {
    var losing =
        new ResponseSink() {
          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void send(WatchResponse response) {
            client.send(response);
            if (response.getEventsCount() > 0) {
              rights.hide("a");
            }
          }

          @Override
          public void fail(RuntimeException why) {
            client.fail(why);
          }
        };
    store.put("a", "1");
    store.put("b", "2");
    var guarded = store.open(losing, rights, Runnable::run);
    guarded.request(watchFrom(4, "b"));
    guarded.request(watchFrom(4, "a"));
    store.txn(TxnRequest.newBuilder().addSuccess(put("b")).addSuccess(put("a")).build());
    assertThat(client.lines())
        .containsExactly(
            "0 created @3", "1 created @3", "0 @4: 4 put b=", "1 canceled: " + DENIED + " @4");
  }

  private static RequestOp put(String key) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    return RequestOp.newBuilder().setRequestPut(put).build();
  }
}
