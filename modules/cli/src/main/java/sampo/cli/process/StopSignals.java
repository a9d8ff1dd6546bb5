package sampo.cli.process;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.storage.CFunction;

/// The signals that stop a member, as etcd treats them.
///
/// - SIGTERM and SIGINT always do. A shell lets background jobs ignore SIGINT, scripts let their
///   children ignore both (`trap '' TERM`), and the JVM would leave it at that.
/// - SIGHUP does, unless it is ignored: then the member has been started by `nohup`.
/// - SIGUSR1 and others that a Go program does not know have no effect. The JVM would end at once.
public final class StopSignals {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// The names that etcd's log has for the signals.
  private static final Map<String, String> NAMES =
      Map.of("SIGTERM", "terminated", "SIGINT", "interrupt", "SIGHUP", "hangup");

  // The numbers and actions of Linux.
  private static final int SIGINT = 2;
  private static final int SIGTERM = 15;
  private static final int DEFAULT = 0;
  private static final int IGNORE = 1;

  /// SIGUSR1, SIGALRM, SIGXCPU, SIGVTALRM, SIGPROF, SIGIO, SIGPWR, and the real-time signals, which
  /// managers of containers send.
  private static final List<Integer> WITHOUT_EFFECT =
      Stream.concat(Stream.of(10, 14, 24, 26, 27, 29, 30), IntStream.rangeClosed(34, 64).boxed())
          .toList();

  /// The exit status if SIGINT comes before the member has started.
  public static final int INTERRUPTED = 128 + SIGINT;

  private StopSignals() {}

  /// Begins to treat them so. Only on Linux; elsewhere the JVM does what it does.
  public static void begin() {
    try {
      String status = Files.readString(Path.of("/proc/self/status"));
      CFunction action = CFunction.find("signal").orElseThrow();
      for (int signal : toIgnore(status)) {
        action.call(signal, IGNORE);
      }
    } catch (IOException | RuntimeException unknown) {
      LOGGER.debug("signals are treated as the JVM does", unknown);
    }
    heedIgnored();
  }

  /// Lets SIGINT and SIGTERM end the process although they were ignored at startup. etcdctl does
  /// that for `lock` and `elect`.
  static void heedIgnored() {
    try {
      long ignored = ignored(Files.readString(Path.of("/proc/self/status")));
      heed(ignored, SIGINT, "INT");
      heed(ignored, SIGTERM, "TERM");
    } catch (IOException | RuntimeException | ReflectiveOperationException unknown) {
      LOGGER.debug("ignored signals stay ignored", unknown);
    }
  }

  /// Lets a signal end the process although it was ignored.
  private static void heed(long ignored, int signal, String name)
      throws ReflectiveOperationException {
    if (has(ignored, signal)) {
      CFunction.find("signal").orElseThrow().call(signal, DEFAULT);
      onSignal(name, () -> Runtime.getRuntime().exit(128 + signal));
    }
  }

  /// The signals that a process ignores, each with a bit.
  ///
  /// @param status the text of `/proc/PID/status`
  public static long ignored(String status) {
    return mask(status, "SigIgn:");
  }

  /// The signals that shall have no effect, except those that have a handler: a profiler needs
  /// SIGPROF, and the JDK a real-time signal to wake a thread whose channel is closed.
  public static List<Integer> toIgnore(String status) {
    long handled = mask(status, "SigCgt:");
    return WITHOUT_EFFECT.stream().filter(signal -> !has(handled, signal)).toList();
  }

  private static long mask(String status, String name) {
    String line = status.lines().filter(one -> one.startsWith(name)).findFirst().orElse(name + 0);
    return Long.parseUnsignedLong(line.substring(name.length()).strip(), 16);
  }

  private static boolean has(long mask, int signal) {
    return (mask & 1L << (signal - 1)) != 0;
  }

  /// Runs `action` after each signal with this name, such as `INT`. The JVM has decided about the
  /// signals when it started. Only the class for signals, which the compiler does not let pass
  /// without a warning, can make it decide anew.
  public static void onSignal(String name, Runnable action) throws ReflectiveOperationException {
    var signal = Class.forName("sun.misc.Signal");
    var handler = Class.forName("sun.misc.SignalHandler");
    var listener =
        Proxy.newProxyInstance(
            StopSignals.class.getClassLoader(),
            new Class<?>[] {handler},
            (self, method, arguments) -> {
              action.run();
              return null;
            });
    signal
        .getMethod("handle", signal, handler)
        .invoke(null, signal.getConstructor(String.class).newInstance(name), listener);
  }

  /// Writes the line with the signal that is ending this process. For a shutdown hook: the JVM
  /// calls it on another thread than the one that the signal has started, and that one waits.
  public static void log() {
    var root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    var threads = new Thread[root.activeCount() + 8];
    int count = root.enumerate(threads);
    for (int i = 0; i < count; i++) {
      String signal = NAMES.get(threads[i].getName().replace(" handler", ""));
      if (signal != null) {
        LOGGER.atInfo().addKeyValue("signal", signal).log("received signal; shutting down");
        return;
      }
    }
  }
}
