package sampo.client;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.net.RetryPolicy;

/// A request of [SampoClient] that has failed without an answer of the cluster. A request that the
/// cluster has refused fails with an [sampo.etcd.EtcdException] instead.
public abstract sealed class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private ClientException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// Whether a request that has failed so may succeed at another time, as after an election. A
  /// write may have taken effect already, so retry only one that can run twice.
  ///
  /// @param failure of a request of [SampoClient], without a `CompletionException` around it
  public static boolean isRetryable(Throwable failure) {
    if (failure instanceof EtcdException rejected) {
      return rejected.error() == EtcdError.RESPONSE_LOST
          || RetryPolicy.CLIENT_RECIPE.isRetryable(rejected.code(), rejected.error());
    }
    return failure instanceof NoMemberReachable
        || failure instanceof TimedOut
        || failure instanceof OutcomeUnknown
        || failure instanceof TooManyInFlight;
  }

  /// No member was reachable within the timeout. The message says why, for each address.
  ///
  /// If a member has rejected this client, the cause is its [sampo.etcd.EtcdException], such as
  /// [sampo.etcd.EtcdError#AUTH_FAILED] for a wrong password.
  ///
  /// If only other settings can help, as for a wrong secret, the request fails immediately. If the
  /// members may be starting, it is retried for three times `sampo.client.knock-timeout`. A client
  /// that has reached a member before retries until its timeout.
  public static final class NoMemberReachable extends ClientException {
    private static final long serialVersionUID = 1L;

    NoMemberReachable(String message) {
      this(message, null);
    }

    NoMemberReachable(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// An address does not have the form of a member's address.
  public static final class WrongAddress extends ClientException {
    private static final long serialVersionUID = 1L;

    WrongAddress(String message) {
      super(message, null);
    }
  }

  /// Members were reachable, but none answered a read or the registration of this client within the
  /// timeout; or a request has waited too long for its turn. Nothing was changed, and the request
  /// can be repeated.
  public static final class TimedOut extends ClientException {
    private static final long serialVersionUID = 1L;

    TimedOut(String message) {
      super(message, null);
    }
  }

  /// A write was sent, and no member has said within the timeout whether it was applied. It may
  /// still be. Before you repeat it, read the keys; or use a transaction that has the same effect
  /// when it runs twice.
  ///
  /// The cause is the [sampo.etcd.EtcdException] that the member answered with, if there is one.
  public static final class OutcomeUnknown extends ClientException {
    private static final long serialVersionUID = 1L;

    OutcomeUnknown(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// A read has failed in a member, with an error that etcd does not have.
  public static final class MemberFailed extends ClientException {
    private static final long serialVersionUID = 1L;

    MemberFailed(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// The request does not fit into a frame of this actor system's remoting. It was not sent.
  public static final class RequestTooLarge extends ClientException {
    private static final long serialVersionUID = 1L;

    RequestTooLarge(String message) {
      super(message, null);
    }
  }

  /// The client has as many requests in flight as its settings allow, and those that wait for their
  /// turn fill `sampo.client.max-waiting-bytes`. The request was not sent.
  public static final class TooManyInFlight extends ClientException {
    private static final long serialVersionUID = 1L;

    TooManyInFlight(String message) {
      super(message, null);
    }
  }

  /// The client was closed before the request was sent, or before a read was answered.
  public static final class Closed extends ClientException {
    private static final long serialVersionUID = 1L;

    Closed() {
      super("this client is closed", null);
    }
  }

  /// The session has ended, or could have. Its locks and leaderships belong to nobody, or to
  /// others.
  public static final class SessionEnded extends ClientException {
    private static final long serialVersionUID = 1L;

    SessionEnded(String message) {
      super(message, null);
    }
  }

  /// The lock or the leadership was not free within the time that the caller wanted to wait. The
  /// caller has left the queue, or leaves it as soon as a member responds.
  ///
  /// If no member has said whether it is free, the cause is the failure of the last request.
  public static final class NotFree extends ClientException {
    private static final long serialVersionUID = 1L;

    private final ByteString key;

    NotFree(String message, ByteString key, @Nullable Throwable cause) {
      super(message, cause);
      this.key = key;
    }

    /// The key that the caller has waited for: that of an owner or of an earlier caller, or any
    /// other older key below the name. Empty if this exception has a cause.
    public ByteString key() {
      return key;
    }
  }

  /// The session waits for this lock or leadership already, or has it. etcd has one key for each
  /// session and name, so that two owners in one session would take it from each other.
  public static final class AlreadyInQueue extends ClientException {
    private static final long serialVersionUID = 1L;

    AlreadyInQueue(String message) {
      super(message, null);
    }
  }
}
