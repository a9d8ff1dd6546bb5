package sampo.tools.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A unary call in the name of a user. It keeps the request until there is a token, without
/// blocking the caller. If the token is rejected, it sends the request once more.
///
/// @param <ReqT> the type of the request
/// @param <RespT> the type of the response
final class AuthenticatedCall<ReqT, RespT> extends ClientCall<ReqT, RespT> {

  private final Login login;
  private final Supplier<ClientCall<ReqT, RespT>> calls;
  private final CallOptions options;
  private final Channel channel;
  private Listener<RespT> listener = new Listener<>() {};
  private Metadata headers = new Metadata();
  private @Nullable ReqT request;
  private int requestedMessages;
  private boolean ended;
  private boolean isRetry;
  private @Nullable ClientCall<ReqT, RespT> sent;

  /// @param calls creates the underlying call, for each attempt
  AuthenticatedCall(
      Login login, Supplier<ClientCall<ReqT, RespT>> calls, CallOptions options, Channel channel) {
    this.login = login;
    this.calls = calls;
    this.options = options;
    this.channel = channel;
  }

  @Override
  public void start(Listener<RespT> responses, Metadata requestHeaders) {
    listener = responses;
    headers = requestHeaders;
  }

  @Override
  public synchronized void request(int messages) {
    requestedMessages += messages;
    if (sent != null) {
      sent.request(messages);
    }
  }

  @Override
  public void sendMessage(ReqT message) {
    request = message;
  }

  @Override
  public void halfClose() {
    if (headers.containsKey(Login.TOKEN)) {
      send(Optional.empty());
    } else {
      logInAndSend();
    }
  }

  private void logInAndSend() {
    var _ =
        login
            .token(channel, options.getDeadline())
            .whenComplete((token, failure) -> {
              if (failure == null) {
                send(token);
              } else {
                end(Status.fromThrowable(failure));
              }
            });
  }

  private synchronized void send(Optional<String> token) {
    var message = request;
    if (ended || message == null) {
      return;
    }
    var call = calls.get();
    sent = call;
    call.start(new Responses(token), Login.with(token, headers));
    call.request(requestedMessages);
    call.sendMessage(message);
    call.halfClose();
  }

  private synchronized void prepareRetry() {
    isRetry = true;
    sent = null;
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    ClientCall<ReqT, RespT> current;
    synchronized (this) {
      current = sent;
    }
    if (current == null) {
      end(Status.CANCELLED.withDescription(message).withCause(cause));
    } else {
      current.cancel(message, cause);
    }
  }

  /// Ends a call that was never sent, on the executor of the caller.
  private void end(Status status) {
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
    }
    Executor executor = options.getExecutor();
    if (executor == null) {
      listener.onClose(status, new Metadata());
    } else {
      executor.execute(() -> listener.onClose(status, new Metadata()));
    }
  }

  private final class Responses extends SimpleForwardingClientCallListener<RespT> {
    private final Optional<String> token;

    Responses(Optional<String> token) {
      super(listener);
      this.token = token;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      boolean isRejected = Login.isTokenRejected(status) && !headers.containsKey(Login.TOKEN);
      if (isRejected) {
        login.invalidate(token.orElse(null));
      }
      if (isRejected && !isRetry) {
        prepareRetry();
        logInAndSend();
      } else {
        super.onClose(status, trailers);
      }
    }
  }
}
