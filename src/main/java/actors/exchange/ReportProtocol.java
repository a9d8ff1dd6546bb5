package actors.exchange;

import actors.exchange.Exchange.Answer;
import actors.exchange.Exchange.Question;
import actors.peers.PeerMessage;
import com.google.protobuf.ByteString;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;

/// The reports of the members about themselves, so that the web page of one member shows all of
/// them. No question is retried: the page asks again anyway.
///
/// @param reports returns the JSON of a report by its name; empty if there is none
public record ReportProtocol(Function<String, ByteString> reports)
    implements Exchange.Protocol<ByteString> {

  /// The path of the [Exchange] in the actor system of every member.
  public static final String PATH = "/system/reports";

  /// A larger report would not fit into one message.
  private static final int MAX_BYTES = 1 << 20;

  /// It has its released name, which users have in their logging configurations.
  private static final Logger LOGGER = LoggerFactory.getLogger("actors.exchange.ReportExchange");

  /// The messages that other members may send to [#PATH].
  public sealed interface Rpc extends PeerMessage.Body {}

  /// Requests a report.
  public record ReportQuestion(MemberId from, long askId, String subject)
      implements Rpc, Question<ByteString> {

    /// Every question needs a response: without one, this member would count as down.
    @Override
    public boolean sharesReportWith(Question<ByteString> earlier) {
      return true;
    }
  }

  /// Responds to a [ReportQuestion].
  ///
  /// @param report its JSON; empty if there is none with this name
  public record ReportAnswer(MemberId from, long askId, ByteString report)
      implements Rpc, Answer<ByteString> {}

  @Override
  public ByteString report(Question<ByteString> question) {
    try {
      var json = reports.apply(question.subject());
      return json.size() > MAX_BYTES ? ByteString.EMPTY : json;
    } catch (RuntimeException broken) {
      LOGGER.error("the report {} for another member failed", question.subject(), broken);
      return ByteString.EMPTY;
    }
  }

  @Override
  public ReportAnswer answer(MemberId from, long askId, ByteString report) {
    return new ReportAnswer(from, askId, report);
  }
}
