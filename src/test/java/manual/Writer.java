package manual;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.concurrent.locks.ReentrantLock;

/// The application: it creates one key after the other with etcdctl, as the user `shop`. It has its
/// own copy of the files that it was given.
final class Writer implements AutoCloseable {

  static final String PREFIX = "shop/orders/";
  static final String FILES = "/root/application";

  private final Shell shell;
  private final Ledger ledger;
  private final ReentrantLock turn = new ReentrantLock(true);
  private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::write);
  private volatile String endpoints = "";
  private volatile boolean isClosed;

  Writer(Machines machines, Ledger ledger) {
    this.shell = machines.open("application", "writes");
    this.ledger = ledger;
  }

  /// The JSON in the output of etcdctl, which may have warnings too.
  static JsonObject response(String output) {
    var lines = output.lines().filter(line -> line.startsWith("{\"header\""));
    return JsonParser.parseString(lines.findFirst().orElseThrow()).getAsJsonObject();
  }

  void use(String urls) {
    endpoints = urls;
  }

  /// Copies the directory that `sampo init` has written for the application, and begins to write.
  void takeFiles() {
    paused(() -> shell.run("cp -rT cluster/clients/shop %s && . %1$s/env".formatted(FILES)));
    if (!thread.isAlive()) {
      thread.start();
    }
  }

  /// Runs an action while no write is in flight.
  void paused(Runnable action) {
    turn.lock();
    try {
      action.run();
    } finally {
      turn.unlock();
    }
  }

  /// Waits for the acknowledgement of a write that begins after this call.
  Ledger.Write awaitWrite() {
    int before = ledger.size();
    await("an acknowledged write").until(() -> ledger.size() >= before + 2);
    return ledger.last();
  }

  private void write() {
    for (int number = 0; !isClosed; number++) {
      String key = "%s%06d".formatted(PREFIX, number);
      paused(() -> put(key));
    }
  }

  private void put(String key) {
    var result =
        shell.attempt(
            "sleep 0.3; ETCDCTL_ENDPOINTS=%s etcdctl put %s '' -w json".formatted(endpoints, key));
    if (result.succeeded()) {
      var header = response(result.output()).getAsJsonObject("header");
      long revision = header.get("revision").getAsLong();
      ledger.add(new Ledger.Write(key, revision, header.get("cluster_id").getAsString()));
    }
  }

  @Override
  public void close() {
    isClosed = true;
    await().until(() -> !thread.isAlive());
    shell.close();
  }
}
