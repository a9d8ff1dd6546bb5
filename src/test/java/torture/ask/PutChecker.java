package torture.ask;

import static sampo.tools.verify.Guarantee.TAKES_EFFECT_ONCE;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.EventHistory;

/// Compares the puts of a key with the events of this key. No other client writes it.
final class PutChecker {

  private PutChecker() {}

  /// @param attempts all puts of one client, in their order
  /// @param isNumbered whether the members recognize the writes of a client. Otherwise one of
  ///   unknown outcome may still take effect after the next ones.
  static void judge(
      String who,
      Collection<PutAttempt> attempts,
      boolean isNumbered,
      EventHistory eventHistory,
      Consumer<Violation> violations) {
    var keys = attempts.stream().map(PutAttempt::key).collect(Collectors.toSet());
    var pairs =
        eventHistory
            .events()
            .filter(event -> event.getType() == Event.EventType.PUT)
            .map(Event::getKv)
            .filter(pair -> keys.contains(pair.getKey()))
            .toList();
    Map<ByteString, List<Long>> revisions =
        pairs.stream()
            .collect(
                Collectors.groupingBy(
                    KeyValue::getValue,
                    Collectors.mapping(KeyValue::getModRevision, Collectors.toList())));
    for (var attempt : attempts) {
      var value = ByteString.copyFromUtf8(Long.toString(attempt.number()));
      var found = revisions.getOrDefault(value, List.of());
      if (!isPossible(attempt.effect(), found)) {
        violations.accept(
            new Violation(
                TAKES_EFFECT_ONCE, who, "sent %s and it is at %s".formatted(attempt, found)));
      }
    }
    var late =
        attempts.stream()
            .filter(attempt -> !isNumbered && attempt.effect() instanceof PutAttempt.Unknown)
            .map(PutAttempt::number)
            .collect(Collectors.toSet());
    judgeOrder(
        who, pairs.stream().filter(pair -> !late.contains(number(pair))).toList(), violations);
  }

  private static boolean isPossible(PutAttempt.Effect effect, List<Long> revisions) {
    return switch (effect) {
      case PutAttempt.Once(long revision) -> revisions.equals(List.of(revision));
      case PutAttempt.None _ -> revisions.isEmpty();
      case PutAttempt.Unknown _ -> revisions.size() <= 1;
    };
  }

  private static void judgeOrder(String who, List<KeyValue> pairs, Consumer<Violation> violations) {
    for (int i = 1; i < pairs.size(); i++) {
      if (number(pairs.get(i)) < number(pairs.get(i - 1))) {
        violations.accept(
            new Violation(
                TAKES_EFFECT_ONCE,
                who,
                "sent the put of %s = %d before that of %d, and they are at %d and %d"
                    .formatted(
                        pairs.get(i).getKey().toStringUtf8(),
                        number(pairs.get(i)),
                        number(pairs.get(i - 1)),
                        pairs.get(i).getModRevision(),
                        pairs.get(i - 1).getModRevision())));
      }
    }
  }

  private static long number(KeyValue pair) {
    return Long.parseLong(pair.getValue().toStringUtf8());
  }
}
