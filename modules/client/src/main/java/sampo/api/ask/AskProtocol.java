package sampo.api.ask;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.raft.WriteId;
import sampo.remoting.Capability;
import sampo.remoting.Receiver;
import sampo.util.Coded;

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
  public sealed interface Message permits Ask, Answer, Announcement {}

  /// The capabilities of a process.
  ///
  /// An application finds a member by an `Identify` with the id [#REQUESTED]. The member responds
  /// with its announcement as the id; one of 0.3.0 or earlier returns the id as it is.
  public record Announcement(Set<Capability> capabilities) implements Message {

    /// Every release can read a number.
    public static final Long REQUESTED = 1L;

    /// The announcement of this process.
    public static final Announcement OWN = new Announcement(Set.copyOf(Capability.all()));

    /// The request of [Kind#MEMBERSHIP].
    public ByteString toByteString() {
      long bits = Capability.toBits(capabilities);
      return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(bits).flip());
    }

    /// The announcement in a request. Only one of [Kind#MEMBERSHIP] can have capabilities.
    public static Announcement in(Ask ask) {
      boolean hasBits = ask.kind() == Kind.MEMBERSHIP && ask.request().size() >= Long.BYTES;
      return new Announcement(
          Capability.ofBits(hasBits ? ask.request().asReadOnlyByteBuffer().getLong() : 0));
    }
  }

  /// A request.
  ///
  /// @param request the encoded `etcdserverpb` message that `kind` names
  /// @param token the auth token of the user; null without a user
  /// @param write the number of the write, if the client may send it again; otherwise null
  /// @param receiver the properties of `replyTo`; null unless the member has announced
  ///   [Capability#RECEIVER_IN_REQUEST]
  public record Ask(
      Kind kind,
      ByteString request,
      ActorRef<Answer> replyTo,
      @Nullable String token,
      @Nullable WriteId write,
      @Nullable Receiver receiver)
      implements Message {

    /// A request as every release takes it.
    public Ask(
        Kind kind,
        ByteString request,
        ActorRef<Answer> replyTo,
        @Nullable String token,
        @Nullable WriteId write) {
      this(kind, request, replyTo, token, write, null);
    }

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
  public sealed interface Answer extends Message permits Done, Chunk, Refused, Failed, NotStarted {}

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

  /// The process has not started its member, because it waits for the others. Only a process with
  /// [Capability#NOT_STARTED] gets this response.
  ///
  /// @param clusterId the cluster that it would bootstrap, or that has lost its quorum; otherwise 0
  /// @param survivor the name of the member to which it gives way; otherwise empty
  /// @param report its evidence, for a process with [Capability#STARTUP_REPORT]; otherwise empty
  public record NotStarted(Intent intent, long clusterId, String survivor, String report)
      implements Answer {

    /// The next step of the process.
    public enum Intent implements Coded {
      /// It has no data, and begins no cluster.
      JOINS(1),
      /// The same, with backups in a directory that the others may not see.
      JOINS_WITH_BACKUPS(2),
      /// It has no data, and would bootstrap a cluster.
      BOOTSTRAPS(3),
      /// It has no data, and would begin a cluster alone.
      RESTORES(4),
      /// It has data, but takes no part in their cluster because of `--continue-from`.
      GIVES_WAY(5);

      private final int code;

      Intent(int code) {
        this.code = code;
      }

      @Override
      public int code() {
        return code;
      }
    }
  }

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
    /// `/members` at the peer port of etcd. The request is an [Announcement], the response that of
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
