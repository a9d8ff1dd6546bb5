package sampo.api.ask;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.ByteBuffer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.protocol.Coded;
import sampo.raft.WriteId;

/// The messages between a member and clients in other actor systems.
///
/// Requests and responses are etcd's protobuf messages, so that the two sides can run different
/// releases. Remoting delivers a message at most once: a client must expect that no answer comes.
public final class AskProtocol {

  /// The name of the actor that serves requests in a member's actor system. It is part of the
  /// protocol and cannot change.
  public static final String NAME = "door";

  /// The path of that actor.
  public static final String PATH = "/system/" + NAME;

  private AskProtocol() {}

  /// Whether a message of another process is a request to which this process may answer. The answer
  /// goes to the other process; it must not reach an actor of this one.
  public static boolean isRequest(Object message) {
    return message instanceof Ask ask && !ask.replyTo().path().address().hasLocalScope();
  }

  /// A message that crosses the network.
  public sealed interface Message permits Ask, Answer {}

  /// A request.
  ///
  /// @param request the encoded `etcdserverpb` message that `kind` names
  /// @param token the auth token of the user; null without a user
  /// @param write the number of the write, if the client may send it again; otherwise null
  public record Ask(
      Kind kind,
      ByteString request,
      ActorRef<Answer> replyTo,
      @Nullable String token,
      @Nullable WriteId write)
      implements Message {

    /// A request that is not a write, or that the client sends once.
    public Ask(Kind kind, ByteString request, ActorRef<Answer> replyTo, @Nullable String token) {
      this(kind, request, replyTo, token, null);
    }

    /// A request without a user.
    public Ask(Kind kind, ByteString request, ActorRef<Answer> replyTo) {
      this(kind, request, replyTo, null);
    }
  }

  /// The result of a request. None arrives if the member or the network fails.
  public sealed interface Answer extends Message permits Done, Chunk, Refused, Failed {}

  /// The request has succeeded.
  ///
  /// @param response the encoded `etcdserverpb` message that answers the request
  public record Done(ByteString response) implements Answer {}

  /// The request has succeeded, and this is the next part of the bytes of its [Done]. Only a
  /// [Receiver] gets chunks.
  ///
  /// @param transfer identifies the response in this member
  /// @param size the bytes of all chunks
  public record Chunk(long transfer, int size, ByteString bytes) implements Answer {}

  /// The request of [Kind#CHUNK].
  ///
  /// @param offset the bytes that the client has
  public record NextChunk(long transfer, int offset) {

    private static final int BYTES = Long.BYTES + Integer.BYTES;

    public ByteString toByteString() {
      return ByteString.copyFrom(
          ByteBuffer.allocate(BYTES).putLong(transfer).putInt(offset).flip());
    }

    /// @throws InvalidProtocolBufferException if the bytes are no such request
    public static NextChunk parseFrom(ByteString bytes) throws InvalidProtocolBufferException {
      if (bytes.size() != BYTES) {
        throw new InvalidProtocolBufferException(bytes.size() + " bytes instead of " + BYTES);
      }
      var in = bytes.asReadOnlyByteBuffer();
      return new NextChunk(in.getLong(), in.getInt());
    }
  }

  /// The request has failed with one of etcd's errors.
  public record Refused(EtcdError error) implements Answer {}

  /// The request has failed with an error that etcd does not have. A write may have been applied.
  ///
  /// @param reason one line for the user
  public record Failed(String reason) implements Answer {}

  /// The method of etcd's API that a request calls.
  public enum Kind implements Coded {
    /// `KV.Range`.
    RANGE(1),
    /// `KV.Put`.
    PUT(2),
    /// `KV.DeleteRange`.
    DELETE_RANGE(3),
    /// `KV.Txn`.
    TXN(4),
    /// `KV.Compact`.
    COMPACTION(5),
    /// `Maintenance.Status`.
    STATUS(6),
    /// `Cluster.MemberList`.
    MEMBER_LIST(7),
    /// `Auth.Authenticate`.
    AUTHENTICATE(8),
    /// The members as Raft counts them, for a process that joins the cluster. Needs no user, like
    /// `/members` at the peer port of etcd. The request is empty, the response that of
    /// `Cluster.MemberList`.
    MEMBERSHIP(9),
    /// The next events of a watcher. The request is a [WatchPoll], the response that of `Watch`.
    WATCH(10),
    /// `Lease.LeaseGrant`.
    LEASE_GRANT(11),
    /// `Lease.LeaseRevoke`.
    LEASE_REVOKE(12),
    /// One renewal of `Lease.LeaseKeepAlive`.
    LEASE_KEEP_ALIVE(13),
    /// `Lease.LeaseTimeToLive`.
    LEASE_TIME_TO_LIVE(14),
    /// Registers a client that may send its writes again. The request is empty, the response a
    /// [sampo.api.ask.wire.WriterResponse].
    REGISTER_WRITER(15),
    /// The next [Chunk] of a response. The request is a [NextChunk], for the member that has sent
    /// the chunk before.
    CHUNK(16);

    private static final Kind[] ALL = values();

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }

    /// The kind with this number in the binary format.
    ///
    /// @throws IllegalArgumentException if no kind has this code
    public static Kind of(int code) {
      return Coded.find(ALL, code, "kind of request");
    }
  }
}
