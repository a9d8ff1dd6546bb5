package sampo.cli.process;

import java.util.concurrent.CompletableFuture;

/// Runs work that must clean up after SIGTERM, SIGINT or SIGHUP, for example release a lock. The
/// signal interrupts the work, and the process exits with the exit code of the work.
public final class GracefulShutdownHook {

  /// The work, which returns an exit code.
  public interface Work {
    int run(GracefulShutdownHook end) throws Exception;
  }

  private final Thread worker = Thread.currentThread();
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();

  // Guarded by this: a signal comes either before the job, which then never starts, or during it.
  private boolean isSignalled;
  private boolean runsJob;

  private GracefulShutdownHook() {}

  public static int run(Work work) throws Exception {
    StopSignals.heedIgnored();
    var end = new GracefulShutdownHook();
    var hook = new Thread(end::onSignal, "orderly-end");
    Runtime.getRuntime().addShutdownHook(hook);
    int code = CommandFailed.FAILED;
    try {
      code = work.run(end);
      return code;
    } catch (Exception failure) {
      if (!end.isSignalled()) {
        throw failure;
      }
      // The process halts before the caller could print anything. The first words are etcdctl's.
      System.err.println("Error: context canceled: stopped by a signal");
      return code;
    } finally {
      end.exit.complete(code);
      forget(hook);
    }
  }

  /// Marks the start of a job that must not lose its lock: from here on, a signal only waits for
  /// the work.
  ///
  /// @throws InterruptedException if a signal has come before, so that the job must not start
  public synchronized void beginJob() throws InterruptedException {
    if (isSignalled) {
      throw new InterruptedException();
    }
    runsJob = true;
  }

  private synchronized boolean isSignalled() {
    return isSignalled;
  }

  private void onSignal() {
    synchronized (this) {
      isSignalled = true;
      if (!runsJob) {
        worker.interrupt();
      }
    }
    int code = exit.join();
    System.out.flush();
    Runtime.getRuntime().halt(code);
  }

  private static void forget(Thread hook) {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException ending) {
      // The hook runs, and ends the process.
    }
  }
}
