package torture.contest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.support.Observers;

/// The [Contest] with jetcd and its default settings. The argument is an endpoint.
final class WithJetcd {

  private WithJetcd() {}

  public static void main(String[] arguments) {
    Contest.run(
        System.nanoTime(), () -> new Connected(Client.builder().endpoints(arguments[0]).build()));
  }

  private static final class Connected implements Contest.Library {
    private final Client client;
    private long lease;

    Connected(Client client) {
      this.client = client;
    }

    @Override
    public void put(String key, byte[] value) throws Exception {
      client.getKVClient().put(ByteSequence.from(key, UTF_8), ByteSequence.from(value)).get();
    }

    @Override
    public void locked(String name, Runnable action) throws Exception {
      if (lease == 0) {
        lease = client.getLeaseClient().grant(Contest.TTL.toSeconds()).get().getID();
        var unused = client.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
      }
      var key = client.getLockClient().lock(ByteSequence.from(name, UTF_8), lease).get().getKey();
      try {
        action.run();
      } finally {
        client.getLockClient().unlock(key).get();
      }
    }
  }
}
