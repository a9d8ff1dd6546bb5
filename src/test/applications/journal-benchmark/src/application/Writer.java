package application;

import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/// An entity that counts its events, each of 100 random bytes.
final class Writer extends EventSourcedBehavior<Writer.Write, byte[], Long> {

  /// Persists `events` at once, `times` in a row.
  ///
  /// @param done completes with the count afterwards
  record Write(int times, int events, CompletableFuture<Long> done) {}

  private final ActorContext<Write> context;
  private final String journal;
  private final Random random = new Random();

  Writer(ActorContext<Write> context, String journal, String id) {
    super(PersistenceId.ofUniqueId(id));
    this.context = context;
    this.journal = journal;
  }

  @Override
  public String journalPluginId() {
    return journal;
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Write, byte[], Long> commandHandler() {
    return (count, write) ->
        write.times == 0 ? Effect().none().thenRun(() -> write.done.complete(count)) : next(write);
  }

  private Effect<byte[], Long> next(Write write) {
    var events = new ArrayList<byte[]>();
    for (int i = 0; i < write.events; i++) {
      events.add(new byte[100]);
      random.nextBytes(events.get(i));
    }
    var rest = new Write(write.times - 1, write.events, write.done);
    return Effect().persist(events).thenRun(() -> context.getSelf().tell(rest));
  }

  @Override
  public EventHandler<Long, byte[]> eventHandler() {
    return (count, event) -> count + 1;
  }
}
