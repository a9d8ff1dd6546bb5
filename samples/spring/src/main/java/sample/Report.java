package sample;

import java.util.Optional;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import sampo.client.HeldLock;
import sampo.client.RenewingSession;

/// A job that every node schedules, and that runs on one of them.
///
/// A node keeps the lock between runs. If it released it, each of the other nodes would run the job
/// too, when its own timer fires. Another node takes over when this one stops or loses its session.
@Component
class Report {

  private final RenewingSession session;
  private Optional<HeldLock> lock = Optional.empty();

  Report(RenewingSession session) {
    this.session = session;
  }

  @Scheduled(fixedDelayString = "${shop.report-interval}")
  void run() {
    if (runsHere()) {
      LoggerFactory.getLogger(Report.class).info("this node sends the report");
    }
  }

  synchronized boolean runsHere() {
    if (lock.filter(HeldLock::isHeld).isEmpty()) {
      lock = session.tryLock("locks/report").toCompletableFuture().join();
    }
    return lock.isPresent();
  }
}
