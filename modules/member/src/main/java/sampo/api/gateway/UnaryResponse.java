package sampo.api.gateway;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import sampo.api.http.Response;
import sampo.service.request.Caller;
import sampo.state.mvcc.read.KeyValueSource;

/// Converts the result of a unary gRPC call to an HTTP response. It takes the key-values of a large
/// response from the service, so that they are read and written in chunks.
///
/// @param <R> the response
final class UnaryResponse<R extends Message>
    implements StreamObserver<R>, Caller.Completion, Caller.Chunks {

  /// Base64 needs four characters for three bytes, and a chunk exists as text and as bytes.
  private static final int EXPANSION = 3;

  private record Inserted(List<KeyValueSource> omitted, Executor reader) {}

  private final CompletableFuture<Response> response = new CompletableFuture<>();

  /// Completes when no more key-values are read.
  private final CompletableFuture<@Nullable Void> completed = new CompletableFuture<>();

  private volatile @Nullable Inserted inserted;

  UnaryResponse() {
    var _ =
        response.whenComplete((ready, _) -> {
          if (ready == null || ready.chunked() == null) {
            completed.complete(null);
          }
        });
  }

  /// The future response. Cancelling it cancels the call.
  CompletableFuture<Response> future() {
    return response;
  }

  /// Cancels a call if the response is cancelled, now or later.
  void cancelWith(ClientCall<?, R> call) {
    response.whenComplete((_, _) -> {
      if (response.isCancelled()) {
        call.cancel("the client has gone", null);
      }
    });
  }

  @Override
  public void whenCompleted(Runnable callback) {
    var _ = completed.thenRun(callback);
  }

  @Override
  public Caller.Chunks chunks() {
    return this;
  }

  @Override
  public void insert(List<KeyValueSource> omitted, Executor reader) {
    inserted = new Inserted(omitted, reader);
  }

  @Override
  public int expansion() {
    return EXPANSION;
  }

  @Override
  public void onNext(R message) {
    var large = inserted;
    response.complete(
        large == null
            ? Response.json(HttpResponseStatus.OK, Json.write(message))
            : Response.json(
                new Response.Chunked(
                    new JsonChunks(message, large.omitted, () -> completed.complete(null)),
                    large.reader)));
  }

  @Override
  public void onError(Throwable failure) {
    response.complete(Gateway.failure(Status.fromThrowable(failure)));
  }

  @Override
  public void onCompleted() {}
}
