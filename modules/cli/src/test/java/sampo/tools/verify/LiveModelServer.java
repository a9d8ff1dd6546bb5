package sampo.tools.verify;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;

/// A server that responds as the model does, except for one behavior.
final class LiveModelServer extends KVGrpc.KVImplBase implements AutoCloseable {

  /// The behavior of some responses.
  enum Behavior {
    CORRECT,
    /// Another client writes.
    OTHERS_WRITE,
    /// The server fails some requests, in part after it has executed them.
    FAILS,
    /// Both of these.
    FAILS_AND_OTHERS_WRITE,
    /// The server answers a linearizable read from an old state, with the old revision.
    OLD_READ,
    /// The server answers a linearizable read from an old state, with the current revision.
    OLD_READ_WITH_CURRENT_REVISION,
    /// The server acknowledges a put without executing it.
    LOSES_PUTS,
    /// The server executes only a part of every transaction. There are few transactions, so all are
    /// affected.
    PARTIAL_TRANSACTIONS
  }

  private static final int EVERY = 17;
  private static final int STEPS_BACK = 12;

  private final Behavior behavior;
  private final Server server;
  private final List<KvState> states = new ArrayList<>(List.of(KvState.EMPTY));
  private int requests;

  LiveModelServer(Behavior behavior) throws IOException {
    this.behavior = behavior;
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(this)
            .build()
            .start();
  }

  String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  /// Returns the keys that exist now, including those of other clients.
  synchronized List<String> keys() {
    return states
        .getLast()
        .range(
            ByteString.copyFrom(new byte[1]),
            ByteString.copyFrom(new byte[1]),
            states.getLast().revision())
        .stream()
        .map(pair -> pair.getKey().toStringUtf8())
        .toList();
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
    respond(request, RangeResponse.class, client);
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> client) {
    respond(request, PutResponse.class, client);
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> client) {
    respond(request, DeleteRangeResponse.class, client);
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
    respond(request, TxnResponse.class, client);
  }

  private synchronized <A> void respond(Message request, Class<A> type, StreamObserver<A> client) {
    boolean isAffected = ++requests % EVERY == 0 || behavior == Behavior.PARTIAL_TRANSACTIONS;
    if (isAffected && fails() && requests % 2 == 0) {
      client.onError(Status.UNAVAILABLE.asRuntimeException());
      return;
    }
    Outcome outcome = isAffected ? executeWithBehavior(request) : execute(request);
    if (outcome instanceof Outcome.Answered(var response) && !(isAffected && fails())) {
      client.onNext(type.cast(response));
      client.onCompleted();
    } else if (outcome instanceof Outcome.Refused(var error)) {
      client.onError(
          Status.fromCodeValue(error.code().number())
              .withDescription(error.text())
              .asRuntimeException());
    } else {
      client.onError(Status.UNAVAILABLE.asRuntimeException());
    }
  }

  private boolean fails() {
    return behavior == Behavior.FAILS || behavior == Behavior.FAILS_AND_OTHERS_WRITE;
  }

  private Outcome executeWithBehavior(Message request) {
    return switch (behavior) {
      case CORRECT, FAILS -> execute(request);
      case OTHERS_WRITE, FAILS_AND_OTHERS_WRITE -> {
        execute(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("other")).build());
        yield execute(request);
      }
      case OLD_READ ->
          request instanceof RangeRequest
              ? KvModel.step(oldState(), request).outcome()
              : execute(request);
      case OLD_READ_WITH_CURRENT_REVISION ->
          request instanceof RangeRequest ? readOldWithCurrentRevision(request) : execute(request);
      case LOSES_PUTS ->
          request instanceof PutRequest
              ? KvModel.step(states.getLast(), request).outcome()
              : execute(request);
      case PARTIAL_TRANSACTIONS ->
          request instanceof TxnRequest txn && txn.getSuccessCount() == 2
              ? executeFirstHalf(txn)
              : execute(request);
    };
  }

  private KvState oldState() {
    return states.get(Math.max(0, states.size() - STEPS_BACK));
  }

  private Outcome readOldWithCurrentRevision(Message request) {
    if (KvModel.step(oldState(), request).outcome() instanceof Outcome.Answered(var response)) {
      return new Outcome.Answered(
          ((RangeResponse) response)
              .toBuilder().setHeader(Headers.of(states.getLast().revision())).build());
    }
    return Outcome.UNKNOWN;
  }

  private Outcome executeFirstHalf(TxnRequest txn) {
    Outcome whole = KvModel.step(states.getLast(), txn).outcome();
    execute(txn.toBuilder().removeSuccess(1).build());
    return whole;
  }

  private Outcome execute(Message request) {
    KvModel.Step step = KvModel.step(states.getLast(), request);
    if (step.state() != states.getLast()) {
      states.add(step.state());
    }
    return step.outcome();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
