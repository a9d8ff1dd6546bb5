package torture;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;

/// Sees the compactions of the members' files, by the thread that runs them, and counts those that
/// nobody has asked for. A very short one may be missed.
final class SpaceReturns {

  private static final String THREAD = "space-return";

  /// The processes that were asked to defragment. All their later compactions count as such.
  private final Set<Long> asked = ConcurrentHashMap.newKeySet();

  private final Set<Long> returning = ConcurrentHashMap.newKeySet();
  private int count;

  /// Calls Defragment, and does not wait for the response.
  void defragment(Member member) {
    asked.add(member.processId());
    var _ =
        MaintenanceGrpc.newFutureStub(member.channel())
            .defragment(DefragmentRequest.getDefaultInstance());
  }

  /// The kind of compaction that a member runs now.
  synchronized Optional<Phase> observe(Member member) {
    long pid = member.processId();
    if (!isCompacting(pid)) {
      returning.remove(pid);
      return Optional.empty();
    }
    if (asked.contains(pid)) {
      return Optional.of(Phase.COMPACTION);
    }
    count += returning.add(pid) ? 1 : 0;
    return Optional.of(Phase.SPACE_RETURN);
  }

  private static boolean isCompacting(long pid) {
    File[] threads = new File("/proc/%d/task".formatted(pid)).listFiles();
    return threads != null && Stream.of(threads).anyMatch(SpaceReturns::compacts);
  }

  private static boolean compacts(File thread) {
    try {
      return Files.readString(thread.toPath().resolve("comm")).strip().equals(THREAD);
    } catch (IOException ended) {
      return false;
    }
  }

  synchronized int count() {
    return count;
  }
}
