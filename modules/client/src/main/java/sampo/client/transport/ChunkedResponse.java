package sampo.client.transport;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import sampo.api.ask.AskProtocol;

/// Collects the chunks of one response, each of which it requests after the one before.
final class ChunkedResponse {

  private final Function<ByteString, CompletionStage<AskProtocol.Answer>> request;
  private final CompletableFuture<AskProtocol.Answer> whole = new CompletableFuture<>();
  private ByteString received = ByteString.EMPTY;

  private ChunkedResponse(Function<ByteString, CompletionStage<AskProtocol.Answer>> request) {
    this.request = request;
  }

  /// The response that begins with `first`, which is never a chunk.
  ///
  /// @param request sends an encoded [AskProtocol.NextChunk] to the member of `first`
  /// @return fails if a chunk is missing, as if the member had not responded at all
  static CompletionStage<AskProtocol.Answer> of(
      AskProtocol.Answer first, Function<ByteString, CompletionStage<AskProtocol.Answer>> request) {
    if (!(first instanceof AskProtocol.Chunk)) {
      return CompletableFuture.completedFuture(first);
    }
    var response = new ChunkedResponse(request);
    response.add(first);
    return response.whole;
  }

  private void add(AskProtocol.Answer next) {
    if (!(next instanceof AskProtocol.Chunk chunk) || chunk.bytes().isEmpty()) {
      throw new IllegalStateException("instead of a chunk, the member has sent " + next);
    }
    received = received.concat(chunk.bytes());
    if (received.size() >= chunk.size()) {
      whole.complete(new AskProtocol.Done(received));
      return;
    }
    request
        .apply(new AskProtocol.NextChunk(chunk.transfer(), received.size()).toByteString())
        .thenAccept(this::add)
        .exceptionally(failure -> {
          whole.completeExceptionally(failure);
          return null;
        });
  }
}
