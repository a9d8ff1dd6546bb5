package manual;

import static manual.Disasters.PAGE;
import static manual.Site.FIRST_MACHINES;

import java.util.List;
import java.util.regex.Pattern;

/// The procedures of `disasters.md` in which the cluster comes back from backups.
final class Restores {

  private static final Recipe BEFORE = PAGE.section("Before you begin");
  private static final Recipe ALL = PAGE.section("All data are lost", 1, 2);
  private static final Recipe FILE = PAGE.section("Only a backup file is left");
  private static final Recipe ADDRESSES = PAGE.section("The addresses are lost too", 1, 2);
  private static final Recipe STATE = PAGE.section("Restoring another state", 1, 2, 3, 4, 5);
  private static final Recipe BY_COMMAND = PAGE.section("Restoring by command");

  static final List<Procedure> PROCEDURES =
      List.of(
          Procedure.usual("rehearsal", Restores::rehearse, ALL, BY_COMMAND),
          Procedure.rare("unattended", Restores::loseAllUnattended),
          Procedure.rare(
              "own-backups", Restores::restoreFromEachMachine, Membership.RESTART, Disasters.MOST),
          Procedure.rare("without-init", Restores::restoreWithEtcdsDefaults, BEFORE, ALL),
          Procedure.usual("file-without-bucket", Restores::restoreFileWithoutBucket, FILE),
          Procedure.rare("file-twice", Restores::restoreFileTwice, FILE),
          Procedure.usual("earlier-state", site -> rollBack(site, false), STATE),
          Procedure.rare("wrong-restore", site -> rollBack(site, true), STATE),
          Procedure.rare(
              "lost-addresses", Restores::loseAddresses, ADDRESSES, Membership.ALL_ADDRESSES));

  private Restores() {}

  /// The application is stopped for a rehearsal, after which the operator puts the earlier state
  /// back by command. The bucket then has a timeline with higher revisions than the running one.
  /// After the commands of `doctor`, the next loss needs no operator all the same.
  private static void rehearse(Site site) {
    site.awaitArchived(1);
    site.writer()
        .paused(() -> {
          saveFile(site);
          site.operator().follow(ALL);
          site.shell().await("etcdctl put rehearsal '' && sampo doctor --production");
          site.shell().run("for n in {1..100}; do etcdctl put rehearsal $n; done >/dev/null");
          site.shell().run("sampo snapshot now");
          site.operator().follow(BY_COMMAND);
        });
    site.check();
    loseAllUnattended(site);
    site.writer().awaitWrite();
    site.shell().await("etcdctl get rehearsal -w fields | grep -x '\"Count\" : 0'");
  }

  private static void loseAllUnattended(Site site) {
    site.ledger().mayLoseAfter(site.awaitArchived(3));
    site.machines().loseData(FIRST_MACHINES);
    site.machines().boot(FIRST_MACHINES);
  }

  /// Each machine has backups of its own for a while, and those of the first are the oldest. The
  /// bucket learns of neither recovery.
  private static void restoreFromEachMachine(Site site) {
    Installation.moveBackups(site, "/srv/backups");
    site.check();
    site.machines().loseData(List.of(1));
    loseAllUnattended(site);
    site.check();
    Disasters.loseMost(site);
    site.check();
    Installation.moveBackups(site, "s3://backups/production");
    site.onEach("rm -r /srv/backups");
  }

  /// The members run with etcd's defaults for the startup.
  private static void restoreWithEtcdsDefaults(Site site) {
    site.onEach(
        "cp -p /etc/default/sampo /etc/sampo/sampo.yml . && sed -i"
            + " '/^initial-cluster-state:/d; /^auto-restore:/d' /etc/sampo/sampo.yml");
    site.ledger().mayLoseAfter(site.awaitArchived(2));
    site.operator().follow(BEFORE);
    site.operator().follow(ALL);
    site.check();
    site.onEach("cp -p sampo /etc/default && cp -p sampo.yml /etc/sampo");
  }

  private static void saveFile(Site site) {
    site.shell()
        .run("sampo snapshot save backup.db && scp backup.db root@10.0.0.1: && rm backup.db");
  }

  /// Saves the file, and returns its writes once the archive has later ones.
  private static List<Ledger.Write> saveOutdatedFile(Site site) {
    var state = site.whileAllHaveTheWrites(FIRST_MACHINES, () -> saveFile(site));
    site.awaitArchived(1);
    return state;
  }

  private static void restoreFileWithoutBucket(Site site) {
    site.ledger().returnsTo(saveOutdatedFile(site));
    site.machines().stopBucket();
    site.operator().follow(FILE);
    site.checkWithoutDoctor(FIRST_MACHINES, List.of());
    site.machines().startBucket();
  }

  /// The second restore must not use the revisions of the first again.
  private static void restoreFileTwice(Site site) {
    var state = saveOutdatedFile(site);
    for (int round = 0; round < 2; round++) {
      site.ledger().returnsTo(state);
      site.operator().follow(FILE);
      site.check();
    }
  }

  /// @param regrets whether the operator then returns to the end of the timeline, and once more to
  ///   the earlier state
  private static void rollBack(Site site, boolean regrets) {
    var earlier = site.whileAllHaveTheWrites(FIRST_MACHINES, () -> {});
    String revision = String.valueOf(earlier.getLast().revision());
    site.writer().awaitWrite();
    var end =
        site.whileAllHaveTheWrites(
            FIRST_MACHINES,
            () -> {
              site.operator().follow(STATE.only(1));
              String timelines = site.operator().follow(STATE.only(2));
              site.operator().set("timeline", timelineOf(site.ledger().last(), timelines));
              site.operator().follow(STATE.only(3));
            });
    restore(site, STATE.only(4, 5), revision, earlier);
    if (regrets) {
      site.check();
      restore(site, STATE, "", end);
      site.check();
      restore(site, STATE, revision, earlier);
    }
  }

  private static void restore(Site site, Recipe steps, String to, List<Ledger.Write> state) {
    site.operator().set("to", to);
    site.ledger().returnsTo(state);
    site.operator().follow(steps);
  }

  private static String timelineOf(Ledger.Write write, String timelines) {
    String cluster = Long.toHexString(Long.parseUnsignedLong(write.cluster()));
    return timelines
        .lines()
        .filter(line -> line.contains(cluster))
        .flatMap(line -> Pattern.compile("\\b[0-9a-f]{16}\\b").matcher(line).results().limit(1))
        .toList()
        .getLast()
        .group();
  }

  private static void loseAddresses(Site site) {
    site.ledger().mayLoseAfter(site.awaitArchived(1));
    site.machines().discard(FIRST_MACHINES);
    FIRST_MACHINES.forEach(machine -> site.machines().setAddress(machine, "10.0.1." + machine));
    site.machines().boot(FIRST_MACHINES);
    site.operator().follow(ADDRESSES.only(1));
    site.pasteFromDoctor("SAMPO_INITIAL_SNAPSHOT_TIMELINE");
    site.operator().follow(ADDRESSES.only(2));
    site.check();
    Membership.moveAllBack(site);
  }
}
