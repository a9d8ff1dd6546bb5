package sampo.cli.transfer;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.io.PrintWriter;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.MemberReports;
import sampo.memory.HeapNeed;

/// Says how much memory a member needs for some keys, before a command writes them. It only warns:
/// the size is an estimate, and the operator can add memory afterwards.
final class MemoryWarning {

  /// The system property with the heap that `ops/sampo` would give to a member on this machine.
  private static final String MEMBER_HEAP = "sampo.member-heap";

  /// A larger need is always named, because the member may run in another container.
  private static final long USUAL_HEAP_MIB = 512;

  private MemoryWarning() {}

  static void beforeRestore(long indexBytes, PrintWriter err) {
    var need = new HeapNeed(indexBytes);
    long heap = memberHeapMib();
    if (need.heapMib() > heap) {
      err.printf(
          "warning: %s. With the %d MiB that it gets here, it may reject writes or fail to start%n",
          text(need), heap);
    } else if (need.heapMib() > USUAL_HEAP_MIB) {
      err.println(text(need));
    }
    err.flush();
  }

  private static long memberHeapMib() {
    try {
      return ConfigFactory.systemProperties().getBytes(MEMBER_HEAP) >> 20;
    } catch (ConfigException unknown) {
      return Long.MAX_VALUE;
    }
  }

  /// Asks the members of the target for their limits. Those of etcd and of older releases have none
  /// to report.
  ///
  /// @param indexBytes 0 if the keys are too few to matter
  static void beforeImport(long indexBytes, ClientOptions target, PrintWriter err) {
    if (indexBytes == 0) {
      return;
    }
    try (var reports = new MemberReports(target)) {
      for (var member : reports.ask("member").members()) {
        var limit = member.report("member").get("indexLimit");
        if (limit != null && limit.getAsLong() < indexBytes) {
          err.printf(
              "warning: %s. The member at %s rejects writes when its index has %d MiB%n",
              text(new HeapNeed(indexBytes)), member.endpoint(), limit.getAsLong() >> 20);
        }
      }
    } catch (RuntimeException unreachable) {
      // The copy retries its own calls, and reports the cause if they fail.
      err.println(text(new HeapNeed(indexBytes)));
    }
    err.flush();
  }

  private static String text(HeapNeed need) {
    return "the index of these keys takes about %d MiB; %s"
        .formatted(need.indexBytes() >> 20, need.advice());
  }
}
