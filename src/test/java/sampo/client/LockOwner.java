package sampo.client;

import java.time.Duration;

/// A process that takes a lock and does nothing but ask whether it still has it. It prints the
/// fencing token at first, and at the end the last time at which it had the lock.
final class LockOwner {

  private LockOwner() {}

  /// @param arguments the address of a member, and the name of the lock
  public static void main(String[] arguments) {
    int status = 1;
    try {
      own(arguments);
      status = 0;
    } catch (RuntimeException failed) {
      failed.printStackTrace();
    } finally {
      // The actor system would keep the process alive, and the test waiting for its output.
      Runtime.getRuntime().halt(status);
    }
  }

  private static void own(String[] arguments) {
    var application = Application.start("remote");
    var client = SampoClient.create(application, arguments[0]);
    // The time of a lease runs from its request on, and the first one of a JVM can take seconds.
    client.get("connected").toCompletableFuture().join();
    var session = client.openSession(Duration.ofSeconds(5)).toCompletableFuture().join();
    var lock = session.lock(arguments[1], Duration.ofSeconds(60)).toCompletableFuture().join();
    System.out.println("token " + lock.fencingToken());
    long last = 0;
    for (long now = System.nanoTime(); lock.isHeld(); now = System.nanoTime()) {
      last = now;
      Thread.onSpinWait();
    }
    System.out.println("end " + last);
  }
}
