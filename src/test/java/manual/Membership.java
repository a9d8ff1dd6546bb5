package manual;

import static manual.Site.FIRST_MACHINES;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The procedures of `members.md` for voters. [Standby] has the others.
final class Membership {

  private static final Page PAGE = new Page("members");
  static final Recipe REMOVE = PAGE.section("Removing a member");
  static final Recipe RESTART = PAGE.section("Restarts");
  private static final Recipe ADD_AGAIN = PAGE.section("Adding a removed member again");
  private static final Recipe ONE_ADDRESS = PAGE.section("When machines get new addresses", 1);
  static final Recipe ALL_ADDRESSES = ONE_ADDRESS.only(2);

  static final List<Procedure> PROCEDURES =
      List.of(
          Procedure.usual("removal", Membership::removeAndAdd, REMOVE, ADD_AGAIN),
          Procedure.rare("upgrade", Membership::upgrade),
          Procedure.rare("new-address", Membership::moveOne, ONE_ADDRESS),
          Procedure.rare("new-addresses", Membership::moveAll, ALL_ADDRESSES));

  private Membership() {}

  private static void removeAndAdd(Site site) {
    site.operator()
        .checking(
            command -> {
              if (command.contains("member remove")) {
                staysRemoved(site);
              }
            },
            () -> site.operator().follow(REMOVE));
    site.checkWithoutDoctor(List.of(1, 2), List.of());
    site.withoutDowntime(() -> site.operator().follow(ADD_AGAIN));
  }

  /// The unit restarts the member, and so does a reboot, before the operator disables it.
  private static void staysRemoved(Site site) {
    String waits = "curl -s http://10.0.0.3:2381/readyz | grep removed";
    site.shell().await("ssh root@10.0.0.3 systemctl show --property=NRestarts sampo | grep -v =0");
    site.shell().await(waits);
    site.machines().cutPower(List.of(3));
    site.machines().boot(List.of(3));
    site.shell().await(waits);
    site.operator().linger();
    site.checkWithoutDoctor(List.of(1, 2), List.of());
    site.machines().run(3, "test -d /var/lib/sampo/data/member");
  }

  /// Brings the usual members back after a procedure that has added m4.
  static void removeTheFourth(Site site) {
    var swap = Operator.swap(3, 4);
    site.withoutDowntime(
        () -> site.operator().follow(REMOVE, text -> swap.apply(text).replace("1 2;", "1 2 3;")));
  }

  /// The package restarts its member.
  private static void upgrade(Site site) {
    Witnesses.during(
        site,
        FIRST_MACHINES,
        () -> {
          for (int machine : FIRST_MACHINES) {
            site.shell().run("scp sampo_*.deb root@10.0.0.%d:".formatted(machine));
            site.machines()
                .run(
                    machine,
                    "before=$(systemctl show --property=MainPID sampo); dpkg --install sampo_*.deb;"
                        + " systemctl show --property=MainPID sampo | grep -vx \"$before\"");
            site.writer().awaitWrite();
          }
        });
  }

  private static void moveOne(Site site) {
    site.machines().setAddress(1, "10.0.1.1");
    site.withoutDowntime(() -> site.operator().follow(ONE_ADDRESS));
    site.check();
    site.machines().setAddress(1, "10.0.0.1");
    site.withoutDowntime(() -> site.operator().follow(ONE_ADDRESS, otherNetwork("1\\b")));
  }

  private static void moveAll(Site site) {
    FIRST_MACHINES.forEach(machine -> site.machines().setAddress(machine, "10.0.1." + machine));
    site.operator().follow(ALL_ADDRESSES);
    site.check();
    moveAllBack(site);
  }

  static void moveAllBack(Site site) {
    FIRST_MACHINES.forEach(machine -> site.machines().setAddress(machine, "10.0.0." + machine));
    site.operator().follow(ALL_ADDRESSES, otherNetwork(""));
  }

  /// Exchanges 10.0.0 and 10.0.1, also with the backslashes of `sed`.
  ///
  /// @param host a regular expression for the rest of the address
  private static UnaryOperator<String> otherNetwork(String host) {
    var network = Pattern.compile("(10\\\\?\\.0\\\\?\\.)([01])(?=\\\\?\\." + host + ")");
    return text ->
        network
            .matcher(text)
            .replaceAll(found ->
                Matcher.quoteReplacement(found.group(1)) + (found.group(2).equals("0") ? 1 : 0));
  }
}
