package sampo.api.pekko;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.Interceptor;
import sampo.api.MemberServices;
import sampo.api.Rpcs;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.FrameLimit;
import sampo.api.ask.WatchPoll;
import sampo.api.ask.wire.WriterResponse;
import sampo.api.pekko.OpenAsks.OpenAsk;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.memory.MemoryBudget;
import sampo.remoting.OlderReleases;
import sampo.remoting.SchedulerTime;
import sampo.service.request.Caller;
import sampo.util.LimitExceeded;
import sampo.util.threads.Failures;
import sampo.util.time.Time;

/// The actor that serves requests from other actor systems: the same services as over gRPC, for
/// [sampo.client.SampoClient].
///
/// Requests run at the same time, and each is answered when its service has completed it.
/// [OpenAsks] keeps their deadlines and the responses that are sent in chunks.
public final class AskServer extends AbstractMatchingBehavior<AskProtocol.Ask> {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.door");

  private final MemberServices services;
  private final int maxAnswerBytes;
  private final Executor executor;
  private final OpenAsks openAsks;
  private final Consumer<ByteString> notes;

  private AskServer(
      ActorContext<AskProtocol.Ask> context,
      MemberServices services,
      MemoryBudget memory,
      int maxAnswerBytes,
      Time time,
      Consumer<ByteString> notes) {
    super(context);
    this.notes = notes;
    this.services = services;
    this.maxAnswerBytes = maxAnswerBytes;
    this.executor = context.getExecutionContext();
    this.openAsks = new OpenAsks(memory, maxAnswerBytes, time, executor);
  }

  /// Starts the actor of a member at [AskProtocol#PATH]. Call this once for each actor system.
  public static void start(
      ActorSystem<?> system,
      MemberServices services,
      MemoryBudget memory,
      Consumer<ByteString> notes) {
    var _ =
        system.systemActorOf(
            Behaviors.supervise(
                    create(
                        services,
                        memory,
                        FrameLimit.of(system).maxPayload(),
                        SchedulerTime.of(system),
                        notes))
                .onFailure(SupervisorStrategy.resume()),
            AskProtocol.NAME,
            Props.empty());
  }

  /// The behavior of the actor.
  ///
  /// @param memory counts the responses that wait for their clients
  /// @param maxAnswerBytes the largest response that fits a frame of remoting
  /// @param notes takes the bytes after an [AskProtocol.Announcement], in which a process says why
  ///   it waits
  public static Behavior<AskProtocol.Ask> create(
      MemberServices services,
      MemoryBudget memory,
      int maxAnswerBytes,
      Time time,
      Consumer<ByteString> notes) {
    return Behaviors.setup(
        context -> new AskServer(context, services, memory, maxAnswerBytes, time, notes));
  }

  /// Responses are sent from Pekko's own threads, on which the [Interceptor] completes them.
  @Override
  @SuppressWarnings("CatchingUnchecked") // the client must get any failure
  public Behavior<AskProtocol.Ask> onMessage(AskProtocol.Ask ask) {
    var receiver =
        ask.receiver() != null
            ? ask.receiver()
            : OlderReleases.receiverNamed(ask.replyTo().path().name());
    var open = receiver == null ? null : openAsks.open(ask.kind(), receiver);
    try {
      if (ask.kind() == AskProtocol.Kind.CHUNK) {
        ask.replyTo().tell(openAsks.next(AskProtocol.NextChunk.parseFrom(ask.request())));
        return this;
      }
      var caller =
          new Caller(
              executor,
              new Caller.Credentials(ask.token(), null),
              open == null ? Caller.Completion.IMMEDIATE : open,
              ask.write(),
              address(ask));
      var _ =
          serve(ask.kind(), ask.request(), caller)
              .thenAccept(response -> respond(ask, open, response))
              .exceptionally(failure -> {
                fail(ask, open, Failures.cause(failure));
                return null;
              });
    } catch (InvalidProtocolBufferException malformed) {
      ask.replyTo()
          .tell(
              new AskProtocol.Failed(
                  "not a request " + ask.kind() + ": " + malformed.getMessage()));
    } catch (RuntimeException failure) {
      fail(ask, open, failure);
    }
    return this;
  }

  private void respond(AskProtocol.Ask ask, @Nullable OpenAsk open, MessageLite response) {
    var answer = open == null ? done(response) : open.respond(response);
    if (answer != null) {
      ask.replyTo().tell(answer);
    }
  }

  /// A request that was cancelled at its deadline has no receiver any more.
  private static void fail(AskProtocol.Ask ask, @Nullable OpenAsk open, Throwable failure) {
    if (open == null || open.end()) {
      ask.replyTo().tell(failed(ask, failure));
    }
  }

  /// The address of the system that waits for the response.
  private static @Nullable SocketAddress address(AskProtocol.Ask ask) {
    var address = ask.replyTo().path().address();
    return address.getHost().isPresent() && address.getPort().isPresent()
        ? InetSocketAddress.createUnresolved(address.getHost().get(), address.getPort().get())
        : null;
  }

  private CompletableFuture<? extends MessageLite> serve(
      AskProtocol.Kind kind, ByteString bytes, Caller caller)
      throws InvalidProtocolBufferException {
    var via = services.interceptor();
    if (kind != AskProtocol.Kind.MEMBERSHIP && !via.permissions().servesClients()) {
      throw EtcdError.NO_LEADER.exception(); // which clients retry
    }
    return switch (kind) {
      case RANGE -> call(KVGrpc.getRangeMethod(), bytes, caller);
      case PUT -> call(KVGrpc.getPutMethod(), bytes, caller);
      case DELETE_RANGE -> call(KVGrpc.getDeleteRangeMethod(), bytes, caller);
      case TXN -> call(KVGrpc.getTxnMethod(), bytes, caller);
      case COMPACTION -> call(KVGrpc.getCompactMethod(), bytes, caller);
      case MEMBER_LIST -> call(ClusterGrpc.getMemberListMethod(), bytes, caller);
      case AUTHENTICATE -> call(AuthGrpc.getAuthenticateMethod(), bytes, caller);
      case LEASE_GRANT -> call(LeaseGrpc.getLeaseGrantMethod(), bytes, caller);
      case LEASE_REVOKE -> call(LeaseGrpc.getLeaseRevokeMethod(), bytes, caller);
      case LEASE_TIME_TO_LIVE -> call(LeaseGrpc.getLeaseTimeToLiveMethod(), bytes, caller);
      case STATUS ->
          services.call(
              MaintenanceGrpc.getStatusMethod(), StatusRequest.parseFrom(bytes), caller, false);
      case MEMBERSHIP -> {
        if (bytes.size() > Long.BYTES) {
          notes.accept(bytes.substring(Long.BYTES));
        }
        yield CompletableFuture.completedFuture(services.members().membership());
      }
      case WATCH -> next(WatchPoll.parseFrom(bytes), caller);
      case LEASE_KEEP_ALIVE -> keepAlive(LeaseKeepAliveRequest.parseFrom(bytes), caller);
      case REGISTER_WRITER -> registerWriter(caller);
      case CHUNK -> throw new IllegalArgumentException("no service has chunks");
    };
  }

  /// Serves a request as gRPC does, and counts it as load.
  private <Q extends Message, R extends Message> CompletableFuture<R> call(
      MethodDescriptor<Q, R> method, ByteString bytes, Caller caller)
      throws InvalidProtocolBufferException {
    return services.call(method, Rpcs.of(method).parser().parseFrom(bytes), caller, true);
  }

  private CompletableFuture<? extends MessageLite> keepAlive(
      LeaseKeepAliveRequest request, Caller caller) {
    var as = LeaseGrpc.getLeaseKeepAliveMethod();
    return services
        .interceptor()
        .call(as, request, caller, false, services.leases()::keepAliveOnce);
  }

  private CompletableFuture<WriterResponse> registerWriter(Caller caller) {
    Interceptor.Method<Empty, WriterResponse> register =
        (_, by) ->
            services
                .kv()
                .registerWriter(by)
                .thenApply(writer -> WriterResponse.newBuilder().setWriter(writer).build());
    return services.interceptor().call(caller, register);
  }

  /// A watcher needs a thread that runs one task after the other.
  private CompletableFuture<WatchResponse> next(WatchPoll poll, Caller caller) {
    var inTurn =
        new Caller(MoreExecutors.newSequentialExecutor(executor), caller.identity())
            .from(caller.address());
    Interceptor.Method<WatchRequest, WatchResponse> next =
        (_, _) ->
            services
                .watches()
                .next(poll.create(), poll.maxWait(), inTurn)
                .thenApply(found ->
                    caller.completion() instanceof OpenAsk
                        ? poll.partInChunks(found)
                        : poll.part(found, maxAnswerBytes));
    var request = WatchRequest.newBuilder().setCreateRequest(poll.create()).build();
    return services.interceptor().call(WatchGrpc.getWatchMethod(), request, caller, false, next);
  }

  /// The response to a client that takes no chunks. Remoting would drop one that is larger than a
  /// frame, and the client would wait for its timeout.
  private AskProtocol.Answer done(MessageLite response) {
    int size = response.getSerializedSize();
    return size > maxAnswerBytes
        ? new AskProtocol.Failed(
            "the request was carried out, but its answer of %d bytes is larger than the %d that a"
                    .formatted(size, maxAnswerBytes)
                + " remoting frame carries; ask for less, by limit or keys_only")
        : new AskProtocol.Done(response.toByteString());
  }

  private static AskProtocol.Answer failed(AskProtocol.Ask ask, Throwable failure) {
    if (failure instanceof EtcdException refused) {
      return new AskProtocol.Refused(refused.error());
    }
    if (failure instanceof LimitExceeded exceeded) {
      return new AskProtocol.Failed(String.valueOf(exceeded.getMessage()));
    }
    LOGGER.error("request {} failed", ask.kind(), failure);
    return new AskProtocol.Failed(failure.toString());
  }
}
