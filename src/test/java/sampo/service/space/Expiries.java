package sampo.service.space;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import sampo.config.AutoCompaction;
import sampo.state.mvcc.View;

/// Runs [CompactionRetention] with a file of ages, in virtual time, for tests of other packages.
public final class Expiries {

  private static final Duration RETENTION = Duration.ofMinutes(2);

  private Expiries() {}

  /// The time after a restart at which each revision expires, to 100 ms. No file changes.
  public static List<String> of(Compactor.AgesFile file, View view) {
    String text = file.read();
    var setting = new AutoCompaction.Periodic(RETENTION);
    var lines = new ArrayList<String>();
    long last = 0;
    for (var time = RETENTION.dividedBy(10);
        time.compareTo(RETENTION) <= 0;
        time = time.plusMillis(100)) {
      var retention = new CompactionRetention(setting, () -> text, Runnable::run, () -> 0, view, 0);
      retention.tick(view, time.toNanos());
      if (retention.expired() > last) {
        last = retention.expired();
        lines.add("revision %d expires after %d ms".formatted(last, time.toMillis()));
      }
    }
    return lines;
  }
}
