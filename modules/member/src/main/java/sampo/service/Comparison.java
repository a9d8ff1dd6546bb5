package sampo.service;

import actors.exchange.Exchange;
import actors.exchange.HashProtocol.HashQuestion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;
import sampo.state.integrity.Agreement;
import sampo.state.integrity.StoreHashes;
import sampo.state.integrity.StoreReport;
import sampo.state.mvcc.KeyHash;
import sampo.util.time.Time;

/// Compares the store of this member with the stores of its peers:
///
/// 1. Compute the hash of this member's store at some revision.
/// 2. Ask each peer for its hash at the same revision.
/// 3. After each response, evaluate all responses so far. Stop when the verdict is sufficient, when
///    all peers have responded, or after a timeout.
///
/// The methods block the calling thread.
public final class Comparison {

  /// The member that compares.
  ///
  /// @param others the current peers; each comparison asks for them once
  /// @param exchange asks a peer for its hash
  public record Context(
      MemberId self,
      Supplier<Set<MemberId>> others,
      StoreHashes hashes,
      Consumer<? super Exchange.Ask<StoreReport>> exchange,
      Time time) {}

  private record Response(MemberId member, StoreReport report) {}

  private final Context context;

  public Comparison(Context context) {
    this.context = context;
  }

  MemberId self() {
    return context.self();
  }

  StoreHashes hashes() {
    return context.hashes();
  }

  /// Compares the current stores. Returns null if a compaction prevented this member from computing
  /// its hash.
  ///
  /// @param timeout how long to wait for responses
  /// @param enough whether a verdict from only some of the responses is sufficient
  Agreement.@Nullable Verdict ofStores(Duration timeout, Predicate<Agreement.Verdict> enough)
      throws InterruptedException {
    KeyHash own = context.hashes().current();
    return own == null ? null : of(own, timeout, enough);
  }

  /// Compares the hashes of the peers with a hash that this member has computed.
  Agreement.Verdict of(KeyHash own, Duration timeout, Predicate<Agreement.Verdict> enough)
      throws InterruptedException {
    StoreReport before = context.hashes().now(own);
    BlockingQueue<Optional<Response>> responses = new LinkedBlockingQueue<>();
    List<CompletableFuture<StoreReport>> asked = new ArrayList<>();
    Set<MemberId> others = context.others().get();
    others.forEach(other -> asked.add(ask(other, before, own, responses)));
    var timer =
        context.time().schedule(timeout, Runnable::run, () -> responses.add(Optional.empty()));
    try {
      return await(responses, new Settings(others.size(), own, before, enough));
    } finally {
      timer.cancel();
      asked.forEach(answer -> answer.cancel(false));
    }
  }

  private record Settings(
      int peers, KeyHash own, StoreReport before, Predicate<Agreement.Verdict> enough) {}

  private CompletableFuture<StoreReport> ask(
      MemberId other,
      StoreReport before,
      KeyHash own,
      BlockingQueue<Optional<Response>> responses) {
    var answer = new CompletableFuture<StoreReport>();
    var _ = answer.thenAccept(report -> responses.add(Optional.of(new Response(other, report))));
    LongFunction<Exchange.Question<StoreReport>> question =
        id ->
            new HashQuestion(
                self(), id, before.appliedIndex(), own.revision(), own.compactRevision());
    context.exchange().accept(new Exchange.Ask<>(other, question, answer));
    return answer;
  }

  /// @param responses an empty element marks the timeout
  private Agreement.Verdict await(BlockingQueue<Optional<Response>> responses, Settings settings)
      throws InterruptedException {
    Map<MemberId, StoreReport> reports = new HashMap<>();
    Agreement.Verdict verdict = judge(settings, reports);
    while (reports.size() < settings.peers && !settings.enough.test(verdict)) {
      Response next = responses.take().orElse(null);
      if (next == null) {
        break;
      }
      reports.put(next.member, next.report);
      verdict = judge(settings, reports);
    }
    return verdict;
  }

  private Agreement.Verdict judge(Settings settings, Map<MemberId, StoreReport> reports) {
    var asker =
        new Agreement.Asker(
            context.self(), settings.own, settings.before, context.hashes().now(null));
    return Agreement.of(settings.peers + 1, asker, reports);
  }
}
