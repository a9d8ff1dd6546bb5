package manual;

import static manual.Site.FIRST_MACHINES;

import java.util.List;

/// The procedures of `disasters.md` in which a member still has its data. [Restores] has the
/// others.
final class Disasters {

  static final Page PAGE = new Page("disasters");
  private static final Recipe ONE = PAGE.section("One member is lost");
  static final Recipe MOST = PAGE.section("Most members are lost");
  private static final Recipe UNDO = PAGE.section("Undo");
  private static final Recipe HISTORIES = PAGE.section("There are two histories");
  private static final Recipe PASSWORD = PAGE.section("The root password is lost");
  private static final List<Integer> MAJORITY = List.of(2, 3);
  private static final String DATA = "/var/lib/sampo/data";
  private static final String SETTINGS = "/etc/sampo/sampo.yml";

  static final List<Procedure> PROCEDURES =
      List.of(
          Procedure.usual("one-lost", Disasters::loseOne, ONE),
          Procedure.usual("most-lost", Disasters::loseMost, MOST),
          Procedure.usual("lost-quorum", Disasters::followDoctor),
          Procedure.rare("lost-quorum-and-bucket", Disasters::followDoctorWithoutBucket),
          Procedure.rare("power-cut", Disasters::cutPower),
          Procedure.usual("undo", Disasters::undo, UNDO),
          Procedure.usual("two-histories", Disasters::split, HISTORIES),
          Procedure.usual("lost-password", Disasters::resetPassword, PASSWORD));

  private Disasters() {}

  private static void loseOne(Site site) {
    site.machines().loseData(List.of(2));
    site.writer().awaitWrite();
    site.machines().boot(List.of(2));
    site.operator().follow(ONE);
  }

  /// The archive has a write that the survivor lacks.
  static void loseMost(Site site) {
    site.machines().cutPower(List.of(1));
    site.ledger().mayLoseAfter(site.awaitArchived(2));
    site.machines().loseData(MAJORITY);
    site.machines().boot(FIRST_MACHINES);
    site.awaitStatus(1);
    site.operator().follow(MOST);
  }

  /// The operator has no page, and the survivor has all writes.
  private static void followDoctor(Site site) {
    site.whileAllHaveTheWrites(FIRST_MACHINES, () -> site.machines().loseData(MAJORITY));
    site.machines().boot(MAJORITY);
    site.followDoctor();
  }

  private static void followDoctorWithoutBucket(Site site) {
    site.machines().stopBucket();
    site.whileAllHaveTheWrites(FIRST_MACHINES, () -> site.machines().loseData(MAJORITY));
    site.machines().boot(MAJORITY);
    site.pasteFromDoctor("SAMPO_CONTINUE_FROM");
    site.pasteFromDoctor(":accept-loss");
    site.checkWithoutDoctor(FIRST_MACHINES, List.of());
    site.machines().startBucket();
  }

  /// One machine and the bucket stay away at first.
  private static void cutPower(Site site) {
    site.machines().cutPower(FIRST_MACHINES);
    site.machines().stopBucket();
    site.machines().boot(MAJORITY);
    site.writer().awaitWrite();
    site.machines().boot(FIRST_MACHINES);
    site.checkWithoutDoctor(FIRST_MACHINES, List.of());
    site.machines().startBucket();
  }

  private static void undo(Site site) {
    String put = site.shell().run("etcdctl put /app/orders/1 right -w json");
    site.operator().set("before", Writer.response(put).getAsJsonObject("header").get("revision"));
    site.shell().run("etcdctl del /app/orders/1");
    site.writer().awaitWrite();
    site.operator().follow(UNDO);
    site.shell().run("etcdctl get /app/orders/1 | grep -x right");
  }

  /// Two members bootstrap an empty cluster with the state `new` while the third is off, and the
  /// bucket too, whose member list would make them wait. The application has no user there.
  private static void split(Site site) {
    site.whileAllHaveTheWrites(
        FIRST_MACHINES,
        () -> {
          site.machines().cutPower(List.of(1));
          MAJORITY.forEach(
              machine -> site.machines().run(machine, "systemctl stop sampo && rm -r " + DATA));
        });
    site.machines().stopBucket();
    for (int machine : MAJORITY) {
      site.machines()
          .run(
              machine,
              "printf '%s\\n' SAMPO_INITIAL_CLUSTER_STATE=new SAMPO_AUTO_RESTORE=false"
                  + " >/etc/sampo/recovery; sed -i 's/^initial-snapshot-identity/#&/' "
                  + SETTINGS
                  + "; systemctl start --no-block sampo");
    }
    for (int machine : MAJORITY) {
      site.machines()
          .run(machine, "systemctl start sampo; sed -i '/^#initial-snapshot-id/s/#//' " + SETTINGS);
    }
    site.machines().startBucket();
    site.shell().await("ETCDCTL_ENDPOINTS=https://10.0.0.2:2379 etcdctl put other-side ''");
    site.machines().boot(FIRST_MACHINES);
    site.shell().await("sampo doctor | grep -E '(clusters|histories)-differ'");
    site.operator().follow(HISTORIES);
    site.shell().run("etcdctl get other-side -w fields | grep -x '\"Count\" : 0'");
  }

  private static void resetPassword(Site site) {
    String password = site.shell().run("openssl rand -hex 16");
    site.onEach("echo %s >/etc/sampo/root-password".formatted(password));
    site.withoutDowntime(() -> site.operator().follow(PASSWORD));
    site.check();
    // Later procedures need the password in the administrator's files too.
    String command = "echo %s | sampo init --root-password-file /dev/stdin".formatted(password);
    site.operator().pastePrinted(site.shell().run(command));
  }
}
