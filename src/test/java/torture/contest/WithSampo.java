package torture.contest;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;

/// The [Contest] with `SampoClient` and its default settings. The argument is an endpoint.
final class WithSampo {

  private WithSampo() {}

  public static void main(String[] arguments) {
    Contest.run(System.nanoTime(), () -> new Connected(SampoClient.connect(arguments[0])));
  }

  private static final class Connected implements Contest.Library {
    private final SampoClient client;
    private @Nullable RenewingSession session;

    Connected(SampoClient client) {
      this.client = client;
    }

    @Override
    public void put(String key, byte[] value) throws Exception {
      client
          .put(ByteString.copyFromUtf8(key), ByteString.copyFrom(value))
          .toCompletableFuture()
          .get();
    }

    @Override
    public void locked(String name, Runnable action) {
      if (session == null) {
        session = client.session(Contest.TTL);
      }
      var lock = session.reentrantLock(name);
      lock.lock();
      try {
        action.run();
      } finally {
        lock.unlock();
      }
    }
  }
}
