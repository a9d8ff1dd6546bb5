package sampo.spring;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import sampo.client.RenewingSession;

/// Takes the latches of each session bean out of their elections while the context is stopped.
/// Spring also stops a context when it pauses it, as its tests do with those that they keep.
///
/// - The latches stop after all other components, so the next leader does not overlap a scheduled
///   job that is finishing. They start after all others too.
/// - A context that closes may finish jobs even later, so its latches end only when they are
///   closed.
/// - Released applications lead during their startup. So waiting for its end is an option.
final class LatchLifeCycle implements BeanPostProcessor {

  private final ConfigurableApplicationContext context;
  private final List<RenewingSession> sessions = new CopyOnWriteArrayList<>();
  private volatile boolean isRunning;

  /// A post-processor must not depend on beans, so it reads its property itself.
  LatchLifeCycle(ConfigurableApplicationContext context) {
    this.context = context;
    this.isRunning =
        !Binder.get(context.getEnvironment())
            .bind("sampo.latches-wait-for-startup", Boolean.class)
            .orElse(false);
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof RenewingSession session) {
      follow(session);
    }
    return bean;
  }

  private synchronized void follow(RenewingSession session) {
    sessions.add(session);
    if (!isRunning) {
      session.pauseLatches();
    }
  }

  private synchronized void resume() {
    isRunning = true;
    sessions.forEach(RenewingSession::resumeLatches);
  }

  /// Takes no lock, because a listener that stops its work may ask for a bean.
  private void pause() {
    if (!context.isClosed()) {
      isRunning = false;
      sessions.forEach(RenewingSession::pauseLatches);
    }
  }

  SmartLifecycle starter() {
    return new Phase(Integer.MAX_VALUE, this::resume, () -> {});
  }

  SmartLifecycle stopper() {
    return new Phase(Integer.MIN_VALUE, () -> {}, this::pause);
  }

  /// Spring starts the phases in their order, and stops them in the reverse one.
  private static final class Phase implements SmartLifecycle {
    private final int number;
    private final Runnable atStart;
    private final Runnable atStop;
    private volatile boolean isRunning;

    Phase(int number, Runnable atStart, Runnable atStop) {
      this.number = number;
      this.atStart = atStart;
      this.atStop = atStop;
    }

    @Override
    public void start() {
      isRunning = true;
      atStart.run();
    }

    @Override
    public void stop() {
      isRunning = false;
      atStop.run();
    }

    @Override
    public boolean isRunning() {
      return isRunning;
    }

    @Override
    public int getPhase() {
      return number;
    }
  }
}
