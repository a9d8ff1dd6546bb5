package sampo.monitoring.metrics;

import com.sun.management.ThreadMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/// Metrics of this process from the operating system, `process_*` and `os_fd_*`, and from the JVM.
public final class ProcessMetrics {

  private static final Path MEMORY = Path.of("/proc/self/statm");
  private static final Path LIMITS = Path.of("/proc/self/limits");
  private static final int PAGE_BYTES = 4096;

  private ProcessMetrics() {}

  /// Registers the metrics that this platform supports.
  public static void register(Metrics metrics) {
    var runtime = ManagementFactory.getRuntimeMXBean();
    double startSeconds = runtime.getStartTime() / 1e3;
    metrics.gauge(
        "process_start_time_seconds",
        "When the process started, in seconds since 1970.",
        () -> startSeconds);
    metrics.counter(
        "sampo_heap_allocated_bytes_total",
        "Bytes that this process has allocated on the heap.",
        ProcessMetrics::allocatedBytes);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      registerUnix(metrics, unix);
    }
    if (Files.isReadable(MEMORY)) {
      double limitBytes = addressSpaceLimit();
      metrics.gauge(
          "process_virtual_memory_max_bytes",
          "Address space that may be used; -1 for any.",
          () -> limitBytes);
      metrics.gauge("process_virtual_memory_bytes", "Address space in use.", () -> memory(0));
      metrics.gauge("process_resident_memory_bytes", "Physical memory in use.", () -> memory(1));
    }
  }

  /// The bytes that all threads have allocated on the heap so far; 0 if the JVM does not tell.
  public static long allocatedBytes() {
    return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
        ? Math.max(0, threads.getTotalThreadAllocatedBytes())
        : 0;
  }

  /// The physical memory that this process uses, in bytes; 0 if the platform does not tell.
  public static long residentBytes() {
    double bytes = memory(1);
    return Double.isNaN(bytes) ? 0 : (long) bytes;
  }

  private static void registerUnix(Metrics metrics, UnixOperatingSystemMXBean unix) {
    metrics.counter(
        "process_cpu_seconds_total", "CPU time used.", () -> unix.getProcessCpuTime() / 1e9);
    metrics.gauge("process_open_fds", "Open file descriptors.", unix::getOpenFileDescriptorCount);
    metrics.gauge(
        "process_max_fds", "File descriptors that may be open.", unix::getMaxFileDescriptorCount);
    metrics.gauge("os_fd_used", "Open file descriptors.", unix::getOpenFileDescriptorCount);
    metrics.gauge(
        "os_fd_limit", "File descriptors that may be open.", unix::getMaxFileDescriptorCount);
  }

  /// Linux's limit of the address space in bytes; -1 for unlimited, NaN if it cannot be read.
  private static double addressSpaceLimit() {
    try {
      return Files.readAllLines(LIMITS).stream()
          .filter(line -> line.startsWith("Max address space"))
          .map(line -> line.split("\\s+", -1)[3])
          .mapToDouble(limit -> limit.equals("unlimited") ? -1 : Double.parseDouble(limit))
          .findFirst()
          .orElse(Double.NaN);
    } catch (IOException unreadable) {
      return Double.NaN;
    }
  }

  /// A field of Linux's `/proc/self/statm`, converted from pages to bytes; NaN if it cannot be
  /// read.
  private static double memory(int field) {
    try {
      return Double.parseDouble(Files.readString(MEMORY).split(" ", -1)[field]) * PAGE_BYTES;
    } catch (IOException unreadable) {
      return Double.NaN;
    }
  }
}
