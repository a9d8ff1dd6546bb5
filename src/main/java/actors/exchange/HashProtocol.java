package actors.exchange;

import actors.exchange.Exchange.Answer;
import actors.exchange.Exchange.Question;
import actors.peers.PeerMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;
import sampo.state.integrity.StoreHashes;
import sampo.state.integrity.StoreReport;

/// The hashes of the store that members exchange, so that corrupt data can be found.
public record HashProtocol(StoreHashes hashes, Progress progress)
    implements Exchange.Protocol<StoreReport> {

  /// The path of the [Exchange] in the actor system of every member.
  public static final String PATH = "/system/inspector";

  /// It has its released name, which users have in their logging configurations.
  private static final Logger LOGGER = LoggerFactory.getLogger("actors.exchange.HashExchange");

  /// The messages that other members may send to [#PATH].
  public sealed interface Rpc extends PeerMessage.Body {}

  /// Requests a hash.
  ///
  /// @param appliedIndex the response waits until this Raft entry is applied
  /// @param revision the hash covers the history up to this revision, at least 1
  /// @param compactRevision the compaction after which the hash is to be made; -1 for none
  public record HashQuestion(
      MemberId from, long askId, long appliedIndex, long revision, long compactRevision)
      implements Rpc, Question<StoreReport> {

    public HashQuestion {
      if (revision < 1) {
        throw new IllegalArgumentException("a hash at revision " + revision);
      }
    }

    @Override
    public String subject() {
      return "hash";
    }

    /// Only a retry does: a member that asks a new question no longer needs the hash before.
    @Override
    public boolean sharesReportWith(Question<StoreReport> earlier) {
      return askId == earlier.askId();
    }
  }

  /// Responds to a [HashQuestion].
  public record HashAnswer(MemberId from, long askId, StoreReport report)
      implements Rpc, Answer<StoreReport> {}

  /// Tells when the store has applied an entry.
  @FunctionalInterface
  public interface Progress {
    /// Runs `then` once the store has applied the log up to `index`.
    void whenApplied(long index, Runnable then);
  }

  @Override
  public boolean defers(Question<StoreReport> question, Runnable ready) {
    long index = ((HashQuestion) question).appliedIndex();
    boolean lags = hashes.now(null).appliedIndex() < index;
    if (lags) {
      progress.whenApplied(index, ready);
    }
    return lags;
  }

  /// The report has no hash if the store cannot be read. That error goes to the log of this member,
  /// not to the one that asked.
  @Override
  public StoreReport report(Question<StoreReport> question) {
    var wanted = (HashQuestion) question;
    try {
      return hashes.report(wanted.revision(), wanted.compactRevision());
    } catch (RuntimeException | Error unreadable) {
      LOGGER.error(
          "the store cannot be read for a comparison with member {}: {}",
          question.from(),
          unreadable.toString());
      return hashes.now(null);
    }
  }

  @Override
  public HashAnswer answer(MemberId from, long askId, StoreReport report) {
    return new HashAnswer(from, askId, report);
  }
}
