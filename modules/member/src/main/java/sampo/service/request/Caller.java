package sampo.service.request;

import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import sampo.fairness.Flow;
import sampo.raft.WriteId;
import sampo.state.mvcc.read.KeyValueSource;

/// The sender of a request, and its connection.
///
/// @param thread runs short tasks on the thread of the connection (for gRPC, its event loop)
/// @param identity who the caller claims to be
/// @param completion reports when the call has completed
/// @param write the number of the write, if the caller may send it again; otherwise null
/// @param address the address of the client; null if it is on no network
public record Caller(
    Executor thread,
    Identity identity,
    Completion completion,
    @Nullable WriteId write,
    @Nullable SocketAddress address) {

  /// Creates a caller that does not send writes again.
  public Caller(Executor thread, Identity identity, Completion completion) {
    this(thread, identity, completion, null, null);
  }

  /// Creates a caller that receives responses without a connection.
  public Caller(Executor thread, Identity identity) {
    this(thread, identity, Completion.IMMEDIATE);
  }

  /// This caller with the number of a write.
  public Caller withWrite(@Nullable WriteId write) {
    return new Caller(thread, identity, completion, write, address);
  }

  /// This caller with its address.
  public Caller from(@Nullable SocketAddress client) {
    return new Caller(thread, identity, completion, write, client);
  }

  /// The user and the connection by which the caller gets its share of a saturated resource. Only a
  /// proved name counts, so that a client cannot multiply its share by inventing tokens.
  public Flow flow(Permissions permissions) {
    var user = permissions.userOf(this);
    if (user.isEmpty()
        && identity instanceof Credentials(var _, var certificateName)
        && certificateName != null) {
      user = certificateName;
    }
    return new Flow(user, address);
  }

  /// Reports when a call has completed: its response has been sent or discarded, and uses no more
  /// memory of this process.
  @FunctionalInterface
  public interface Completion {
    /// The completion of calls within this process, which the response does not leave.
    Completion IMMEDIATE = Runnable::run;

    /// Runs `callback` once when the call has completed, on any thread; immediately if it has
    /// completed already. Thread-safe.
    void whenCompleted(Runnable callback);

    /// Gets the future of the response, which the transport cancels if its client gives up.
    default void awaits(Future<?> response) {}

    /// The transport, if it sends the response in chunks; null if the caller needs it whole.
    default @Nullable Chunks chunks() {
      return null;
    }
  }

  /// A transport that sends a large response in chunks.
  public interface Chunks {

    /// Receives the key-values for the marks ([sampo.etcd.Omitted]) in the response, before the
    /// response. They can be read until the call has completed.
    ///
    /// @param reader runs the tasks that read them
    void insert(List<KeyValueSource> omitted, Executor reader);

    /// The memory of a chunk as a multiple of its key-values.
    default int expansion() {
      return 1;
    }
  }

  /// The claimed identity of a caller. [Permissions] verifies it.
  public sealed interface Identity {}

  /// The credentials of a client outside of this process.
  ///
  /// @param token the token in its request; null if there is none
  /// @param certificateName the common name of its verified TLS certificate; null if it has none
  public record Credentials(@Nullable String token, @Nullable String certificateName)
      implements Identity {

    /// A client without credentials.
    public static final Credentials NONE = new Credentials(null, null);
  }

  /// The member itself, or the application that embeds it. Everything is allowed to them.
  public enum Inside implements Identity {
    INSIDE
  }

  /// Creates a caller for the member itself, or for the application that embeds it.
  public static Caller inside(Executor thread) {
    return new Caller(thread, Inside.INSIDE);
  }
}
