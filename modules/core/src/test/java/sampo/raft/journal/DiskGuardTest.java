package sampo.raft.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskGuardTest {

  private static final long MIB = 1 << 20;

  private final AtomicLong free = new AtomicLong(100 * MIB);
  private final AtomicInteger fileSystemCalls = new AtomicInteger();
  private final AtomicLong nanos = new AtomicLong();
  private final DiskGuard guard =
      new DiskGuard(
          10 * MIB,
          () -> {
            fileSystemCalls.incrementAndGet();
            return free.get();
          },
          nanos::get);

  @Test
  void admitsWritesWhileTheReserveIsFree() {
    assertThat(guard.admits(1000)).isTrue();
    assertThat(guard.admits(5 * MIB)).isTrue();
  }

  @Test
  void refusesWritesIntoTheReserve() {
    assertThat(guard.admits(90 * MIB)).isTrue();
    assertThat(guard.admits(90 * MIB + 1)).isFalse();
    free.set(10 * MIB);
    assertThat(guard.admits(0x10_0001)).isFalse();
    assertThat(guard.admits(1)).isFalse();
  }

  @Test
  void admitsWritesAgainOnceSpaceIsFree() {
    free.set(0);
    assertThat(guard.admits(1)).isFalse();
    assertThat(guard.admits(1)).isFalse();
    free.set(100 * MIB);
    assertThat(guard.admits(1)).isTrue();
  }

  @Test
  void readsTheFreeSpaceOncePerMebibyte() {
    for (int i = 0; i < 4 * 1024; i++) {
      assertThat(guard.admits(1024)).isTrue();
    }
    assertThat(fileSystemCalls).hasValueBetween(4, 6);
  }

  @Test
  void noticesSoonThatAnotherProgramHasFilledTheDisk() {
    assertThat(guard.admits(1)).isTrue();
    free.set(0);
    nanos.addAndGet(10_000_000);
    assertThat(guard.admits(1)).isFalse();
  }

  @Test
  void asksOnceASecondIfTheDiskHasMuchRoom() {
    free.set(1L << 40);
    for (int put = 0; put < 300; put++) {
      assertThat(guard.admits(256)).isTrue();
      nanos.addAndGet(10_000_000);
    }
    assertThat(fileSystemCalls).hasValue(3);
  }

  @Test
  void readsTheFreeSpaceOfARealDisk(@TempDir Path directory) {
    assertThat(DiskGuard.of(directory, 0).admits(1)).isTrue();
    assertThat(DiskGuard.of(directory, Long.MAX_VALUE).admits(1)).isFalse();
  }
}
