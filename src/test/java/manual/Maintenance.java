package manual;

import static manual.Site.FIRST_MACHINES;

import java.util.List;

/// The procedures of `maintenance.md`.
final class Maintenance {

  static final Page PAGE = new Page("maintenance");
  static final Recipe PASSWORD = PAGE.section("A new root password");
  static final Recipe SAME_ADDRESS = PAGE.section("Replacing a machine");
  private static final Recipe RENEW = PAGE.section("Renewing all certificates");
  private static final Recipe CA = PAGE.section("Changing the CA");
  private static final Recipe LOST = PAGE.section("The administrator's directory is lost");
  private static final Recipe OTHER_ADDRESS =
      PAGE.section("Replacing a machine by one with another address");
  private static final Recipe STAGING = PAGE.section("A staging copy");

  static final List<Procedure> PROCEDURES =
      List.of(
          Procedure.usual("renewal", Maintenance::renew, RENEW.only(1, 2)),
          Procedure.usual("new-ca", Maintenance::changeCa, CA.only(1, 2, 3)),
          Procedure.rare("lost-admin", Maintenance::loseAdmin, LOST.only(1, 2, 3)),
          Procedure.usual("new-password", Maintenance::changePassword, PASSWORD),
          Procedure.usual("new-machine", Maintenance::replaceMachine, SAME_ADDRESS),
          Procedure.rare("other-machine", Maintenance::replaceByAnother, OTHER_ADDRESS),
          Procedure.rare("staging", Maintenance::copyToStaging, STAGING));

  private Maintenance() {}

  /// A renewal restarts nothing, and undoes no change on a machine.
  private static void renew(Site site) {
    String secret = "5e1f0c7a9b3d4e6f8a2c1b0d9e7f6a5b4c3d2e1f";
    site.onEach("echo %s >>/etc/sampo/peer-secret".formatted(secret));
    site.shell().run("cp -rT cluster /tmp/before");
    site.withoutRestarts(() -> handOut(site, RENEW.only(1)));
    site.operator().follow(RENEW.only(2));
    for (String holder : List.of("m1", "m2", "m3", "admin", "admin/browser", "clients/shop")) {
      site.shell().rejects("cmp {cluster,/tmp/before}/%s/cert.pem".formatted(holder), "differ");
    }
    for (int machine : FIRST_MACHINES) {
      site.shell()
          .await(
              ("openssl s_client -connect 10.0.0.%d:2379 -cert $ETCDCTL_CERT -key $ETCDCTL_KEY"
                      + " 2>/dev/null | openssl x509 | cmp - cluster/m%1$d/cert.pem")
                  .formatted(machine));
    }
    site.onEach("grep %s /etc/sampo/peer-secret && sed -i /%1$s/d $_".formatted(secret));
  }

  private static void changeCa(Site site) {
    site.shell().run("cp -rT cluster/admin /tmp/stolen");
    site.withoutRestarts(() -> List.of(1, 2, 3).forEach(step -> handOut(site, CA.only(step))));
    rejectsTheOldRoot(site);
  }

  private static void loseAdmin(Site site) {
    site.shell().run("cp -rT cluster/admin /tmp/stolen && rm -r cluster");
    site.shell().run("unset ${!ETCDCTL_*} ${!AWS_*} ${!SAMPO_BACKUP*}; " + Operator.TIMEOUTS);
    site.withoutRestarts(() -> {
      site.operator().follow(LOST.only(1));
      site.writer().paused(() -> site.shell().run("cp cluster/admin/ca.pem " + Writer.FILES));
      handOut(site, LOST.only(2));
      handOut(site, LOST.only(3));
    });
    rejectsTheOldRoot(site);
  }

  private static void handOut(Site site, Recipe step) {
    site.operator().follow(step);
    site.writer().takeFiles();
    site.writer().awaitWrite();
  }

  /// The thief trusts the new CA, so only the member can end the connection.
  private static void rejectsTheOldRoot(Site site) {
    for (int machine : FIRST_MACHINES) {
      String request =
          "curl -fsS --cacert cluster/admin/ca.pem --cert %s/cert.pem --key %1$s/key.pem"
              + " https://10.0.0.%d:2379/version";
      site.shell().await(request.formatted("/tmp/stolen", machine), result -> !result.succeeded());
      site.shell().run(request.formatted("cluster/admin", machine));
    }
  }

  /// The checks log in on each machine with the new one.
  private static void changePassword(Site site) {
    site.shell().run("old=$(<cluster/admin/root-password)");
    site.withoutRestarts(() -> site.operator().follow(PASSWORD));
    site.shell()
        .rejects(
            "(. cluster/admin/browser/env && etcdctl --user \"root:$old\" get a)",
            "authentication failed");
  }

  private static void replaceMachine(Site site) {
    site.machines().replace(List.of(2));
    site.withoutDowntime(() -> site.operator().follow(SAME_ADDRESS));
  }

  private static void replaceByAnother(Site site) {
    site.machines().discard(List.of(2));
    site.machines().boot(List.of(4));
    site.withoutDowntime(() -> site.operator().follow(OTHER_ADDRESS));
    site.check(List.of(1, 3, 4), List.of());
    site.machines().discard(List.of(4));
    site.machines().boot(List.of(2));
    site.withoutDowntime(() -> site.operator().follow(OTHER_ADDRESS, Operator.swap(2, 4)));
  }

  /// The copy has production's writes. Production gets none of the copy, and lends it no login.
  private static void copyToStaging(Site site) {
    var shell = site.shell();
    String key = site.writer().awaitWrite().key();
    site.awaitArchived(1);
    site.machines().boot(List.of(4));
    site.operator().follow(STAGING);
    String has = "etcdctl get %s -w fields | grep -x '\"Count\" : %d'";
    shell.run(
        "(. staging/admin/env && %s && etcdctl put staged '')".formatted(has.formatted(key, 1)));
    shell.run(has.formatted("staged", 0));
    shell.rejects(
        "ETCDCTL_CACERT=staging/admin/ca.pem ETCDCTL_ENDPOINTS=https://10.0.0.4:2379 etcdctl get a",
        "deadline exceeded");
    site.check();
    site.machines().discard(List.of(4));
    shell.run("rm -r staging");
  }
}
