package sample;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.pekko.ask.Store;

/// A cluster singleton that tells the address of its node, and writes it into the store every few
/// seconds.
final class Reporter {

  private static final Logger LOG = LoggerFactory.getLogger(Reporter.class);

  sealed interface Message {}

  record Locate(ActorRef<String> replyTo) implements Message {}

  private record Tick() implements Message {}

  private record Replied(Store.WriteReply reply) implements Message {}

  private Reporter() {}

  static Behavior<Message> create(ActorRef<Store.Command> store) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  LOG.info("reporter starts");
                  timers.startTimerWithFixedDelay(new Tick(), Duration.ofSeconds(2));
                  var replies = context.messageAdapter(Store.WriteReply.class, Replied::new);
                  var address = context.getSystem().address().hostPort();
                  var report = new Store.Put("shop/reporter", address, replies);
                  return reporting(address, store, report);
                }));
  }

  private static Behavior<Message> reporting(
      String address, ActorRef<Store.Command> store, Store.Put report) {
    return Behaviors.receive(Message.class)
        .onAnyMessage(
            message -> {
              switch (message) {
                case Locate(var replyTo) -> replyTo.tell(address);
                case Tick() -> store.tell(report);
                case Replied(Store.Written _) -> {}
                case Replied(var failure) -> LOG.warn("the report has failed: {}", failure);
              }
              return Behaviors.same();
            })
        .onSignal(
            PostStop.class,
            _ -> {
              LOG.info("reporter stops");
              return Behaviors.same();
            })
        .build();
  }
}
