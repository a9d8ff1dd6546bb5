package sampo.client;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import sampo.api.ask.AskProtocol;
import sampo.etcd.EtcdError;

/// A request that a [TinyMember] has received, and whose fate the test decides.
public final class HeldRequest {

  private final TinyMember member;
  private final CompletableFuture<AskProtocol.Ask> ask = new CompletableFuture<>();

  /// Holds the next request of a kind. The member serves all others.
  public HeldRequest(TinyMember member, AskProtocol.Kind kind) {
    this(member, kind, _ -> true);
  }

  /// @param matches chooses by the encoded message of etcd's API
  public HeldRequest(TinyMember member, AskProtocol.Kind kind, Predicate<ByteString> matches) {
    this.member = member;
    member.guard =
        next -> next.kind() != kind || !matches.test(next.request()) || !ask.complete(next);
  }

  public void serve() {
    member.serve(ask.join());
  }

  public void awaitArrival() {
    ask.join();
  }

  /// The encoded message of etcd's API.
  public ByteString request() {
    return ask.join().request();
  }

  /// Serves the request, and loses the response.
  public void apply() {
    member.serveWithoutAnswer(ask.join());
  }

  public void respond(EtcdError error) {
    ask.join().replyTo().tell(new AskProtocol.Refused(error));
  }
}
