package manual;

import static manual.Site.FIRST_MACHINES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/// The procedures of `production.md` and `init.md`.
final class Installation {

  static final Page PRODUCTION = new Page("production");
  static final Page INIT = new Page("init");

  private static final Recipe INSTALL = PRODUCTION.section("2. Install");
  private static final Recipe CONNECT = PRODUCTION.section("3. Connect applications");
  private static final Recipe API_SERVER = PRODUCTION.section("A Kubernetes API server");
  private static final Recipe MONITOR = PRODUCTION.section("4. Monitor and rehearse");

  private static final Recipe SETTINGS = INIT.section("Changing settings");
  private static final Recipe ADD = INIT.section("Adding a machine");
  private static final Recipe NO_SYSTEMD = INIT.section("Without systemd");
  private static final Recipe RESTART = Membership.RESTART;

  static final Procedure FIRST_DAY =
      Procedure.usual("install", Installation::install, INSTALL, CONNECT, MONITOR);
  static final List<Procedure> PROCEDURES =
      List.of(
          Procedure.usual("setting", Installation::changeSetting, SETTINGS, RESTART),
          Procedure.rare("fourth-machine", Installation::addMachine, ADD, Membership.REMOVE),
          Procedure.rare("api-server", Installation::connectApiServer, API_SERVER),
          Procedure.rare("purge", Installation::purge),
          Procedure.rare("without-systemd", Installation::runWithoutSystemd, NO_SYSTEMD),
          Procedure.rare("backup-disk", Installation::loseBackupDisk, RESTART));

  private Installation() {}

  private static void install(Site site) {
    var shell = site.shell();
    site.machines().boot(FIRST_MACHINES);
    assertThat(Operator.split(INSTALL.blocks().getFirst().text())).hasSizeLessThanOrEqualTo(10);
    site.operator().follow(INSTALL);
    site.operator().follow(CONNECT);
    site.writer().use(site.machines().endpoints(FIRST_MACHINES));
    site.writer().takeFiles();
    site.writer().awaitWrite();
    shell.rejects("(. cluster/clients/shop/env && etcdctl put other b)", "permission denied");
    shell.rejects("(. cluster/admin/browser/env && etcdctl get shop/a)", "user name is empty");
    shell.run(
        "(cd cluster/admin/browser && curl -fsS -o /dev/null --cacert ca.pem --cert-type P12"
            + " --cert \"cert.p12:$(<p12-password)\" https://10.0.0.1:2379/dashboard/)");
    shell.rejects("curl -fsS --cacert cluster/admin/ca.pem https://10.0.0.1:2379/version", "curl");
    site.operator().follow(MONITOR);
    shell.run(
        "age --decrypt --identity cluster/admin/backup-key --output /tmp/backup.db"
            + " \"$(ls /srv/s3/backups/production/m1-*.db.age | head -n 1)\"");
    site.machines().run(2, ". /etc/sampo/env && etcdctl --dial-timeout=30s get shop/a");
    // A directory on the wrong machine changes nothing.
    shell.run("scp -r cluster/m2 root@10.0.0.1:");
    shell.rejects("ssh root@10.0.0.1 m2/install", "another member");
  }

  /// Only root may compact.
  private static void connectApiServer(Site site) {
    site.operator().follow(API_SERVER);
    long revision = site.writer().awaitWrite().revision();
    site.shell().run(". cluster/clients/kube-apiserver/env && etcdctl compaction " + revision);
  }

  /// A file that both sides have changed stops `install`.
  private static void changeSetting(Site site) {
    String printed = site.operator().follow(SETTINGS);
    site.machines().run(3, "echo 'log-level: info' >>/etc/sampo/sampo.yml");
    site.shell().run("scp -r cluster/m3 root@10.0.0.3:");
    site.shell()
        .rejects("ssh root@10.0.0.3 m3/install", "both m3/sampo.yml and /etc/sampo/sampo.yml");
    site.machines().run(3, "rm /etc/sampo/sampo.yml");
    site.operator().pastePrinted(printed);
    Witnesses.during(site, FIRST_MACHINES, () -> site.operator().follow(RESTART));
    site.onEach(
        "curl -fs http://localhost:2381/metrics"
            + " | awk '$1 == \"etcd_server_quota_backend_bytes\" && $2 == 2 ^ 32' | grep .");
  }

  /// The machine gets the archive, and takes part in a restore. Then another cluster takes it.
  private static void addMachine(Site site) {
    var all = List.of(1, 2, 3, 4);
    site.machines().boot(List.of(4));
    site.withoutDowntime(() -> site.operator().pastePrinted(site.operator().follow(ADD)));
    site.check(all, List.of());
    site.ledger().mayLoseAfter(site.awaitArchived(4));
    site.machines().loseData(all);
    site.machines().boot(all);
    site.check(all, List.of());
    Membership.removeTheFourth(site);
    site.shell().run("sampo init alone=10.0.0.4 --backups /srv/backups --dir other");
    site.shell().run("scp -r other/alone root@10.0.0.4: && rm -r other");
    try (var machine = site.machines().logIn(4)) {
      machine.rejects("alone/install", "another member");
      machine.run("alone/install --replace --no-start");
      machine.run("! systemctl is-enabled sampo && ! systemctl is-active sampo");
      machine.run("test -d /var/lib/sampo/data.before/member -a -s /etc/sampo.before/backup-key");
      machine.run("alone/install");
      machine.await("ls /srv/backups/alone-*.db.age");
    }
    site.machines().discard(List.of(4));
  }

  /// Member 3 runs in a shell of its user for a while, and the quorum needs it.
  private static void runWithoutSystemd(Site site) {
    site.machines().run(3, "systemctl stop sampo && chown sampo /etc/sampo/variables");
    try (var machine = site.machines().logIn(3)) {
      String command = Shell.quoted(site.operator().read(NO_SYSTEMD));
      machine.run("cd /; runuser -u sampo -- bash -c %s &>/tmp/member.log &".formatted(command));
      site.shell().await("curl -fs http://10.0.0.3:2381/readyz");
      site.machines().run(2, "systemctl stop sampo");
      site.writer().awaitWrite();
      site.machines().run(2, "systemctl start sampo");
    }
    site.machines().run(3, "chown root /etc/sampo/variables");
    site.machines().cutPower(List.of(3));
    site.machines().boot(List.of(3));
  }

  /// The backups go to a disk for a while, which no machine can mount after a power cut.
  private static void loseBackupDisk(Site site) {
    String disk = "echo /srv/disk /mnt/backups none bind,nofail >/etc/fstab && mount /mnt/backups";
    site.onEach("mkdir -p /srv/disk /mnt/backups && " + disk);
    moveBackups(site, "/mnt/backups");
    site.check();
    site.onEach("echo disk /mnt/backups broken nofail >/etc/fstab");
    site.machines().cutPower(FIRST_MACHINES);
    site.machines().boot(FIRST_MACHINES);
    site.checkWithoutDoctor(FIRST_MACHINES, List.of());
    site.shell().await("sampo doctor --production | grep -E '^(WARNING|CRITICAL).*backup'");
    site.onEach(
        "cd /mnt/backups && ! findmnt $PWD && ! ls -A | grep . && [[ $(stat -c %a .) == 0 ]]");
    site.withoutRestarts(() -> {
      site.onEach(disk);
      site.check();
    });
    moveBackups(site, "s3://backups/production");
    site.onEach("umount /mnt/backups && : >/etc/fstab && rm -r /srv/disk");
  }

  static void moveBackups(Site site, String location) {
    site.shell()
        .run(
            "sed -i 's|^backup-dir:.*|backup-dir: %s|' cluster/admin/cluster.yml"
                .formatted(location));
    site.operator().pastePrinted(site.shell().run("sampo init"));
    site.withoutDowntime(() -> site.operator().follow(RESTART));
  }

  /// A purged machine returns as the same member.
  private static void purge(Site site) {
    site.shell().run("scp -r cluster/m2 sampo_*.deb root@10.0.0.2:");
    site.machines()
        .run(
            2,
            "dpkg --purge sampo && m2/install sampo_*.deb && cmp m2/sampo.yml"
                + " /etc/sampo/sampo.yml");
  }
}
