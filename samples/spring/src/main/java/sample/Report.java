package sample;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import sampo.client.RenewingSession;
import sampo.coordination.Fence;
import sampo.coordination.LeaderLatch;

/// A job that every node schedules, and that runs on one of them. Another node takes over when this
/// one stops or loses its session.
@Component
class Report implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger(Report.class);

  private final LeaderLatch latch;

  Report(RenewingSession session) {
    latch = session.leaderLatch("leaders/report", "shop", new Changes());
  }

  @Scheduled(fixedDelayString = "${shop.report-interval}")
  void run() {
    if (latch.isLeader()) {
      LOGGER.info("this node sends the report");
    }
  }

  boolean runsHere() {
    return latch.isLeader();
  }

  @Override
  public void close() {
    latch.close();
  }

  private static class Changes implements LeaderLatch.Listener {
    @Override
    public void gained(Fence fence) {
      LOGGER.info("this node takes over the report");
    }

    @Override
    public void lost() {
      LOGGER.info("this node gives up the report");
    }
  }
}
