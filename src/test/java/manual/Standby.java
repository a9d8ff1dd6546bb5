package manual;

import static manual.Site.FIRST_MACHINES;

import java.util.List;
import java.util.function.UnaryOperator;

/// The procedures of `members.md` for a standby.
final class Standby {

  private static final Page PAGE = new Page("members");
  private static final Recipe ADD = PAGE.section("A standby at a second site");
  private static final Recipe SWITCH = PAGE.section("A planned switchover");
  private static final Recipe LOST = PAGE.section("The first site is lost");
  private static final Recipe RETURN = PAGE.section("The old machines return", 1, 2);
  private static final Recipe REMOVE = Membership.REMOVE;
  private static final List<Integer> STANDBY = List.of(4);
  private static final List<Integer> BOTH_SITES = List.of(1, 2, 3, 4);

  static final List<Procedure> PROCEDURES =
      List.of(
          Procedure.usual("switchover", Standby::switchOver, ADD, SWITCH, RETURN, REMOVE),
          Procedure.rare("lost-site", site -> loseSite(site, false), ADD, LOST, RETURN, REMOVE),
          Procedure.rare(
              "lost-site-and-bucket", site -> loseSite(site, true), ADD, LOST, RETURN, REMOVE));

  private Standby() {}

  /// The standby serves a write although it is a learner.
  private static void add(Site site) {
    site.machines().boot(STANDBY);
    site.withoutDowntime(() -> site.operator().follow(ADD));
    site.check(FIRST_MACHINES, STANDBY);
    site.writer().use(site.machines().endpoints(STANDBY));
    site.writer().awaitWrite();
  }

  private static void switchOver(Site site) {
    add(site);
    Witnesses.during(site, BOTH_SITES, () -> site.operator().follow(SWITCH));
    site.checkWithoutDoctor(STANDBY, List.of());
    bringBack(site);
  }

  /// The standby lags. It gets the later writes from the bucket, or else loses exactly those.
  private static void loseSite(Site site, boolean withBucket) {
    add(site);
    site.writer().use(site.machines().endpoints(BOTH_SITES));
    var atStandby = site.whileAllHaveTheWrites(BOTH_SITES, () -> site.machines().cutPower(STANDBY));
    long archived = site.awaitArchived(1);
    site.machines().cutPower(FIRST_MACHINES);
    UnaryOperator<String> suffix = UnaryOperator.identity();
    if (withBucket) {
      site.machines().stopBucket();
      site.ledger().returnsTo(atStandby);
      suffix = text -> text.replace(":ignore-silent", ":ignore-silent:accept-loss");
    } else {
      site.ledger().mayLoseAfter(archived);
    }
    site.machines().boot(STANDBY);
    site.awaitStatus(4);
    site.operator().follow(LOST, suffix);
    site.checkWithoutDoctor(STANDBY, List.of());
    site.shell()
        .rejects("timeout 60 etcdctl watch a --rev " + (archived + 1), "has been compacted");
    if (withBucket) {
      site.machines().startBucket();
    }
    bringBack(site);
  }

  private static void bringBack(Site site) {
    site.withoutDowntime(() -> {
      for (int machine : FIRST_MACHINES) {
        site.machines().boot(List.of(machine));
        site.operator().follow(RETURN.only(1), Operator.swap(1, machine));
      }
      site.operator().follow(RETURN.only(2));
    });
    site.checkWithoutDoctor(BOTH_SITES, List.of());
    Membership.removeTheFourth(site);
    site.machines().discard(STANDBY);
  }
}
