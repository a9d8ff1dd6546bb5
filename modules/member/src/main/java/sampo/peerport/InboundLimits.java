package sampo.peerport;

import static java.util.Comparator.comparingLong;

import com.sun.management.UnixOperatingSystemMXBean;
import com.typesafe.config.Config;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/// Bounds the file descriptors and the memory that connections to the peer port take, also those of
/// processes that have not proved who they are.
///
/// When there are too many connections, or too many frames of which only a part has arrived, the
/// connection ends that has been silent for the longest time. So connections that do nothing keep
/// no member out: members greet each other every second, and connect again.
///
/// All methods run on the event loop of the connections.
final class InboundLimits {

  /// The part of all file descriptors that these connections may take.
  private static final int FILES_PER_CONNECTION = 8;

  /// The number of the largest frames whose memory unfinished frames may take together.
  private static final int UNFINISHED_FRAMES = 16;

  private final long connections;
  private final int frameBytes;
  private final Set<InboundCheck> open = new HashSet<>();

  InboundLimits(Config config) {
    connections = Math.min(config.getInt("sampo.limits.max-peer-connections"), affordable());
    frameBytes =
        Math.toIntExact(config.getBytes("pekko.remote.artery.advanced.maximum-frame-size"));
  }

  private static long affordable() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount() / FILES_PER_CONNECTION
        : Long.MAX_VALUE;
  }

  /// The maximum length of a frame of remoting.
  int frameBytes() {
    return frameBytes;
  }

  void add(InboundCheck connection) {
    open.add(connection);
    if (open.size() > connections) {
      endMostSilent(
          _ -> true,
          "the most that sampo.limits.max-peer-connections and the limit of open files (ulimit -n)"
              + " allow");
    }
  }

  void remove(InboundCheck connection) {
    open.remove(connection);
  }

  /// To be called when a frame has begun whose rest has not arrived.
  void boundMemory() {
    long most = (long) UNFINISHED_FRAMES * frameBytes;
    while (open.stream().mapToLong(InboundCheck::unfinishedBytes).sum() > most) {
      endMostSilent(one -> one.unfinishedBytes() > 0, "too many of them with unfinished frames");
    }
  }

  private void endMostSilent(Predicate<InboundCheck> candidates, String why) {
    long now = System.nanoTime();
    open.stream()
        .filter(candidates)
        .max(comparingLong(one -> now - one.lastHeardNanos()))
        .orElseThrow()
        .refuse(
            "%d are open, %s, and it was silent for the longest time"
                .formatted(open.size() - 1, why));
  }
}
