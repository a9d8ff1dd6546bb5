package sampo.config;

import com.typesafe.config.Config;

/// The thread pools whose size is a setting: a number, or `auto` for a share of the CPUs that the
/// JVM may use, which respects the limit of a container.
///
/// Connections and reads get half of the CPUs each, so that Raft, the journal and the applier find
/// a free one. Work that a client can cause without a login gets a quarter.
public enum ThreadCount {
  CONNECTIONS("sampo.limits.connection-threads", 2, 1),
  BULK_READS("sampo.limits.bulk-read-threads", 2, 2),
  PASSWORDS("sampo.auth.password-threads", 4, 2),
  HANDSHAKES("sampo.tls.handshake-threads", 4, 1);

  /// The maximum of `auto`. Each event loop keeps some MiB of buffers outside of the heap, and this
  /// many of them already take more writes than the one thread of Raft.
  private static final int MAX_AUTO = 8;

  private final String setting;
  private final int cpusPerThread;
  private final int minimum;

  ThreadCount(String setting, int cpusPerThread, int minimum) {
    this.setting = setting;
    this.cpusPerThread = cpusPerThread;
    this.minimum = minimum;
  }

  /// The number of threads on this machine.
  ///
  /// @param file the configuration of the whole application
  public int in(Config file) {
    return in(file, Runtime.getRuntime().availableProcessors());
  }

  int in(Config file, int cpus) {
    return file.getValue(setting).unwrapped().equals("auto")
        ? Math.clamp(cpus / cpusPerThread, minimum, MAX_AUTO)
        : file.getInt(setting);
  }
}
