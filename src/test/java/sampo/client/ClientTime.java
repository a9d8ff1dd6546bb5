package sampo.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.Awaitility;
import process.fixture.Member;
import sampo.fixture.ManualTime;
import sampo.remoting.SchedulerTime;

/// The manual time of clients whose messages cross real sockets, and so take an unknown time.
///
/// Backoffs last milliseconds, and pass while the test waits in [#get] or [#until], never faster
/// than in real time. The timeouts are [Application#LONG_TIMEOUTS], and pass by [#jump].
public final class ClientTime {

  private static final Duration BACKOFF_STEP = Duration.ofMillis(10);

  /// The real time in which a member usually responds.
  private static final Duration ROUND_TRIP = Duration.ofMillis(200);

  private final ManualTime time = new ManualTime();

  /// Starts an application whose clients have this time.
  public ActorSystem<Void> start(String provider) {
    return start(provider, Application.LONG_TIMEOUTS);
  }

  ActorSystem<Void> start(String provider, Map<String, ?> settings) {
    return Application.start(
        provider, "application", settings, new SchedulerTime.Replacement(time));
  }

  /// Fires the timers that are set by now and due within this time, but none that those set.
  public void jump(Duration duration) {
    time.jump(duration);
  }

  /// Returns when the client has a connection to each member, so that no [#jump] ends a handshake.
  void connect(SampoClient client) {
    get(client.members()).getMembersList().forEach(member -> get(client.status(member)));
  }

  /// Awaits a condition while backoffs pass.
  void until(BooleanSupplier condition) {
    Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(BACKOFF_STEP)
        .until(() -> {
          time.advance(BACKOFF_STEP);
          return condition.getAsBoolean();
        });
  }

  /// Awaits a result while backoffs pass.
  public <T> T get(CompletionStage<T> stage) {
    return get(stage, () -> {});
  }

  /// @param meanwhile runs again and again until there is a result
  <T> T get(CompletionStage<T> stage, Runnable meanwhile) {
    return poll(
        stage,
        BACKOFF_STEP,
        () -> {
          time.advance(BACKOFF_STEP);
          meanwhile.run();
        });
  }

  /// Awaits a result that needs an unknown number of timeouts, as after the restart of a member. A
  /// slow response may time out too, so the test must hold for any number of attempts.
  <T> T getAfterTimeouts(CompletionStage<T> stage) {
    return poll(stage, ROUND_TRIP, () -> time.jump(Application.ATTEMPT));
  }

  private static <T> T poll(CompletionStage<T> stage, Duration interval, Runnable step) {
    var result = stage.toCompletableFuture();
    for (long left = Member.TIMEOUT.dividedBy(interval); left > 0; left--) {
      var isDone = result.handle((_, _) -> true);
      if (isDone.completeOnTimeout(false, interval.toNanos(), TimeUnit.NANOSECONDS).join()) {
        return result.join();
      }
      step.run();
    }
    throw new AssertionError("no result within " + Member.TIMEOUT);
  }
}
