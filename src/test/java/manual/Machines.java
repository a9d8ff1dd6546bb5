package manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import process.fixture.Processes;

/// The machines of `src/test/sh/machines`, with their power, disks and addresses, and the bucket.
/// Machine 1 has the address 10.0.0.1 until it gets another.
final class Machines implements AutoCloseable {

  static final Path PACKAGES = Path.of("target/packages").toAbsolutePath();
  private static final String SCRIPT = Path.of("src/test/sh/machines").toAbsolutePath().toString();

  private final Trace trace;
  private final Path mountPoint;
  private final Shell room;
  private final long firstProcess;
  private final Shell bucket;
  private final Map<Integer, String> addresses = new TreeMap<>();
  private final Set<Integer> withDisk = new TreeSet<>();
  private final Set<Integer> running = new TreeSet<>();

  Machines(Trace trace) throws IOException {
    this.trace = trace;
    mountPoint = Files.createTempDirectory("sampo-machines");
    var start = List.of(SCRIPT, "start", mountPoint.toString(), PACKAGES.toString());
    room = new Shell("machines", trace, Trace.COMMANDS, start);
    room.run("ip -brief address");
    firstProcess =
        room.process().children().flatMap(ProcessHandle::children).findAny().orElseThrow().pid();
    bucket = open("bucket", Trace.COMMANDS);
    bucket.run("mkdir -p /srv/s3/backups");
    startBucket();
  }

  /// The reason why this machine cannot have others.
  static Optional<String> missing() {
    return Processes.run(Map.of(), "", List.of(SCRIPT, "missing")).lines().stream().findFirst();
  }

  /// Opens a shell on the administrator's machine, in the directory that has the packages.
  Shell open(String name, String log) {
    var shell = new Shell(name, trace, log, asAdministrator("bash"));
    shell.run("cd /root/site; export SAMPO_JAVA_OPTS=-XX:TieredStopAtLevel=1");
    return shell;
  }

  Shell logIn(int machine) {
    var words = asAdministrator("ssh", "root@" + address(machine), "bash");
    return new Shell("m" + machine, trace, Trace.COMMANDS, words);
  }

  /// Runs one command on a machine.
  String run(int machine, String command) {
    try (var shell = logIn(machine)) {
      return shell.run(command);
    }
  }

  private List<String> asAdministrator(String... command) {
    var words = new ArrayList<>(List.of("nsenter", "--target=" + firstProcess));
    words.addAll(List.of("--mount", "--net", "--pid", "--wd", SCRIPT, "enter", "admin"));
    words.addAll(List.of(command));
    return words;
  }

  String address(int machine) {
    return addresses.getOrDefault(machine, "10.0.0." + machine);
  }

  String endpoints(Iterable<Integer> some) {
    var urls = new ArrayList<String>();
    some.forEach(machine -> urls.add("https://" + address(machine) + ":2379"));
    return String.join(",", urls);
  }

  void setAddress(int machine, String address) {
    addresses.put(machine, address);
    if (running.contains(machine)) {
      room.run("set_address m%d %s; ip neighbour flush all".formatted(machine, address));
    }
  }

  /// Switches those machines on that are off, and waits until all accept logins.
  void boot(List<Integer> some) {
    for (int machine : some) {
      if (running.add(machine)) {
        withDisk.add(machine);
        room.run("boot m%d %s; ip neighbour flush all".formatted(machine, address(machine)));
      }
    }
    some.forEach(machine -> bucket.await("ssh root@%s true".formatted(address(machine))));
  }

  void cutPower(List<Integer> some) {
    var on = some.stream().filter(running::remove).map(machine -> " m" + machine);
    room.run("cut_power" + on.collect(Collectors.joining()));
  }

  /// Cuts the power of machines, and boots new ones in their place, which have nothing of Sampo.
  void replace(List<Integer> some) {
    discard(some);
    boot(some);
  }

  void discard(List<Integer> some) {
    cutPower(some);
    for (int machine : some) {
      if (withDisk.remove(machine)) {
        saveJournal(machine);
        room.run("wipe m" + machine);
      }
    }
  }

  /// Cuts the power of machines and deletes the data of their members. They stay off.
  void loseData(List<Integer> some) {
    cutPower(some);
    some.forEach(machine -> room.run("rm -rf m%d/root/var/lib/sampo/data".formatted(machine)));
  }

  void startBucket() {
    bucket.run(
        "rclone serve s3 /srv/s3 --config=/dev/null --addr=10.0.0.9:9000 --auth-key=KEY_ID,SECRET"
            + " &>/dev/null & server=$!");
    bucket.await("curl -s -o /dev/null http://10.0.0.9:9000");
  }

  void stopBucket() {
    bucket.run("kill $server; wait $server || true");
  }

  private void saveJournal(int machine) {
    String file = Shell.quoted(trace.directory().resolve("m" + machine + ".log").toString());
    room.attempt(
        "journalctl --directory=m%d/root/var/log/journal --utc --output=short-precise >>%s"
            .formatted(machine, file));
  }

  /// Saves the journals, and ends all processes in the namespaces.
  @Override
  public void close() throws IOException {
    try (room) {
      withDisk.forEach(this::saveJournal);
    }
    room.process().onExit().join();
    Files.delete(mountPoint);
  }
}
