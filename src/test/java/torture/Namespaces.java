package torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A network with a separate host for each member: a network namespace with a virtual cable to a
/// bridge, to which this process is connected as well. All of this exists in the namespaces of this
/// process (see [Sandbox]), and the kernel removes it with them.
///
/// The connection from one member to another is cut by sending its frames to a hardware address
/// that does not exist. The frames are lost in one direction and without an error, as with a broken
/// switch. It is slowed by sending them to this process instead, which routes them through
/// [SlowLinks].
public final class Namespaces implements Network {

  private static final String NET = "10.88.0.";
  private static final int FIRST = 11;

  /// The address of this process, which the members reach also when they are cut off from others.
  public static final String OWN_HOST = NET + "1";

  private static final String MISSING_ADDRESS = "02:00:00:00:ff:ff";
  private static final String OWN_ADDRESS = "02:00:00:00:00:01";

  /// The last bytes of the addresses that named hosts take in turn.
  private static final int FIRST_NAMED = 100;

  private static final int LAST_NAMED = 250;
  private static final Path HOSTS = Path.of("/run/hosts");

  /// The rules that route the packets from and to this process through [SlowLinks].
  private static final List<String> RULES_OF_CLIENTS =
      List.of("priority 10 iif br0 ipproto tcp lookup 100", "priority 40 iif lo lookup 100");

  private final int members;
  private final Set<Ability> abilities = EnumSet.of(Ability.CUT);
  private final List<String> limitations = new ArrayList<>();

  /// The address that the name of each host has now; empty if hosts have no names.
  private final List<String> named = new ArrayList<>();

  private int lastNamed = FIRST_NAMED;
  private @Nullable SlowLinks slowLinks;
  private boolean slowsClients;

  public Namespaces(int members) {
    this.members = members;
    Shell.run("mount -t tmpfs tmpfs /run");
    Shell.run("ip link set lo up");
    Shell.run("ip link add br0 address " + OWN_ADDRESS + " type bridge");
    Shell.run("ip addr add " + OWN_HOST + "/24 dev br0");
    Shell.run("ip link set br0 up");
    for (int i = 0; i < members; i++) {
      add(i);
    }
    heal();
    detect(Ability.LOSE, () -> lose(1), _ -> "nftables, or its numgen, is missing");
    detect(Ability.DELAY, this::addSlowLinks, Throwable::getMessage);
    heal();
  }

  private void add(int member) {
    Shell.run("ip netns add " + name(member));
    Shell.run(
        "ip link add v%d type veth peer name eth0 netns %s address %s"
            .formatted(member, name(member), hardwareAddress(member)));
    Shell.run("ip link set v%d up".formatted(member));
    runIn(member, "ip link set lo up");
    runIn(member, "ip addr add %s/24 dev eth0".formatted(host(member)));
    runIn(member, "ip link set eth0 up");
  }

  private void addSlowLinks() {
    slowLinks = new SlowLinks();
    String device = SlowLinks.DEVICE;
    write(Path.of("/proc/sys/net/ipv4/ip_forward"), "1");
    // Otherwise Linux finds the local socket of a packet first, and then does not forward it.
    write(Path.of("/proc/sys/net/ipv4/ip_early_demux"), "0");
    write(Path.of("/proc/sys/net/ipv4/conf/all/rp_filter"), "0");
    write(Path.of("/proc/sys/net/ipv4/conf/br0/rp_filter"), "0");
    write(Path.of("/proc/sys/net/ipv4/conf", device, "rp_filter"), "0");
    write(Path.of("/proc/sys/net/ipv4/conf", device, "accept_local"), "1");
    Shell.run("ip link set %s up txqueuelen 10000".formatted(device));
    Shell.run("ip route add %s0/24 dev %s src %s table 100".formatted(NET, device, OWN_HOST));
    // The rule for local addresses moves back, so that one of the clients can precede it.
    Shell.run("ip rule add priority 20 lookup local");
    Shell.run("ip rule del priority 0");
    Shell.run("ip rule add priority 30 iif br0 lookup 100");
  }

  /// Overwrites a file without emptying it first.
  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException failure) {
      throw new IllegalStateException(file + " cannot be written: " + failure, failure);
    }
  }

  private void detect(
      Ability ability, Runnable attempt, Function<Throwable, @Nullable String> reason) {
    try {
      attempt.run();
      abilities.add(ability);
    } catch (IllegalStateException impossible) {
      limitations.add(
          "skipped: %s between members: %s".formatted(ability, reason.apply(impossible)));
    }
  }

  @Override
  public Set<Ability> abilities() {
    return abilities;
  }

  @Override
  public List<String> limitations() {
    return limitations;
  }

  @Override
  public String host(int member) {
    return NET + (FIRST + member);
  }

  @Override
  public void nameHosts() {
    for (int i = 0; i < members; i++) {
      named.add(addAddress(i));
    }
    writeHosts();
    Shell.run("mount --bind " + HOSTS + " /etc/hosts");
    abilities.add(Ability.MOVE);
    heal();
  }

  @Override
  public String peerHost(int member) {
    return named.isEmpty() ? host(member) : "host" + (member + 1);
  }

  @Override
  public void move(int member) {
    runIn(member, "ip addr del %s/24 dev eth0".formatted(named.get(member)));
    named.set(member, addAddress(member));
    writeHosts();
  }

  private String addAddress(int member) {
    do {
      lastNamed = lastNamed == LAST_NAMED ? FIRST_NAMED : lastNamed + 1;
    } while (named.contains(NET + lastNamed));
    runIn(member, "ip addr add %s%d/24 dev eth0".formatted(NET, lastNamed));
    Shell.run("ip neigh flush dev br0 to " + NET + lastNamed);
    return NET + lastNamed;
  }

  /// The text has the same length each time.
  private void writeHosts() {
    var text = new StringBuilder("127.0.0.1 localhost " + ownName() + "\n");
    for (int i = 0; i < members; i++) {
      text.append(named.get(i)).append(' ').append(peerHost(i)).append('\n');
    }
    write(HOSTS, text.toString());
  }

  private static String ownName() {
    try {
      return Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).getFirst();
    } catch (IOException failure) {
      throw new IllegalStateException(failure);
    }
  }

  private List<String> addresses(int member) {
    return named.isEmpty() ? List.of(host(member)) : List.of(host(member), named.get(member));
  }

  private static String name(int member) {
    return "m" + (member + 1);
  }

  private static String hardwareAddress(int member) {
    return "02:00:00:00:00:%02x".formatted(FIRST + member);
  }

  @Override
  public List<String> on(int member, List<String> command) {
    return Stream.concat(Stream.of("ip", "netns", "exec", name(member)), command.stream()).toList();
  }

  @Override
  public void cut(int from, int to) {
    route(from, to, MISSING_ADDRESS);
  }

  /// Drops everything between a member and all others, this process included, from now on.
  public void isolate(int member) {
    Shell.run("ip link set v%d nomaster".formatted(member));
  }

  private void route(int from, int to, String hardwareAddress) {
    for (String address : addresses(to)) {
      runIn(
          from,
          "ip neigh replace %s lladdr %s dev eth0 nud permanent"
              .formatted(address, hardwareAddress));
    }
  }

  @Override
  public void lose(int percent) {
    String from = "ip saddr %s%d-%s%d".formatted(NET, FIRST, NET, LAST_NAMED);
    for (int i = 0; i < members; i++) {
      runIn(i, "nft add table inet lossy");
      runIn(i, "nft add chain inet lossy in { type filter hook input priority 0 ; }");
      runIn(
          i,
          "nft add rule inet lossy in %s numgen random mod 100 < %d drop".formatted(from, percent));
    }
  }

  /// Drops the packets to these TCP ports of all members, also their own. Needs [Ability#LOSE].
  public void block(List<Integer> ports) {
    for (int i = 0; i < members; i++) {
      runIn(i, "nft add table inet blocked");
      runIn(i, "nft add chain inet blocked in { type filter hook input priority 0 ; }");
      for (int port : ports) {
        runIn(i, "nft add rule inet blocked in tcp dport %d drop".formatted(port));
      }
    }
  }

  @Override
  public void slow(Link link, boolean clientsToo) {
    var all = new ArrayList<>(List.of(OWN_HOST));
    IntStream.range(0, members).forEach(member -> all.addAll(addresses(member)));
    SlowLinks links = Objects.requireNonNull(slowLinks, "this network cannot delay packets");
    all.forEach(from -> all.forEach(to -> links.set(from, to, link)));
    for (int from = 0; from < members; from++) {
      for (int to = 0; to < members; to++) {
        if (from != to) {
          route(from, to, OWN_ADDRESS);
        }
      }
    }
    slowClients(clientsToo);
  }

  private void slowClients(boolean slows) {
    if (slows != slowsClients) {
      RULES_OF_CLIENTS.forEach(rule -> Shell.run("ip rule " + (slows ? "add " : "del ") + rule));
      slowsClients = slows;
    }
  }

  @Override
  public void heal() {
    for (int from = 0; from < members; from++) {
      Shell.run("ip link set v%d master br0".formatted(from));
      for (int to = 0; to < members; to++) {
        if (from != to) {
          route(from, to, hardwareAddress(to));
        }
      }
      if (abilities.contains(Ability.LOSE)) {
        runIn(from, "nft flush ruleset");
      }
    }
    slowClients(false);
  }

  private void runIn(int member, String command) {
    Shell.run(commandIn(member, command));
  }

  private String commandIn(int member, String command) {
    return String.join(" ", on(member, List.of(command)));
  }
}
