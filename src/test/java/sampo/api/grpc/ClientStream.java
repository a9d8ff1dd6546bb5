package sampo.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import process.fixture.Member;

/// The client's side of a streaming call.
///
/// @param <Q> the request
/// @param <R> the response
public final class ClientStream<Q, R> extends ClientCall.Listener<R> {

  private final ClientCall<Q, R> call;
  private final BlockingQueue<R> responses = new LinkedBlockingQueue<>();
  private final CompletableFuture<Status> end = new CompletableFuture<>();
  private boolean paused;

  private ClientStream(ClientCall<Q, R> call) {
    this.call = call;
  }

  public static <Q, R> ClientStream<Q, R> of(Channel channel, MethodDescriptor<Q, R> method) {
    var stream = new ClientStream<>(channel.newCall(method, CallOptions.DEFAULT));
    stream.call.start(stream, new Metadata());
    stream.call.request(1);
    return stream;
  }

  public void send(Q request) {
    call.sendMessage(request);
  }

  public void halfClose() {
    call.halfClose();
  }

  public void cancel() {
    call.cancel("enough", null);
  }

  /// Stops reading responses, so that the buffers of the connection fill up.
  public synchronized void pauseReading() {
    paused = true;
  }

  public synchronized void resumeReading() {
    paused = false;
    call.request(1);
  }

  /// Waits for the next response.
  public R next() {
    try {
      var response = responses.poll(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(response).as("next response").isNotNull();
      return response;
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }

  /// Waits for the end of the stream and returns its status.
  public Status end() {
    await().until(end::isDone);
    return end.join();
  }

  @Override
  public synchronized void onMessage(R response) {
    responses.add(response);
    if (!paused) {
      call.request(1);
    }
  }

  @Override
  public void onClose(Status status, @Nullable Metadata trailers) {
    end.complete(status);
  }
}
