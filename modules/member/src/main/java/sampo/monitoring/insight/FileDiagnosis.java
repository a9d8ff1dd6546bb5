package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.critical;
import static sampo.monitoring.insight.Finding.Severity.info;
import static sampo.monitoring.insight.Finding.Severity.warning;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.history.Times;

/// The findings about files that a member or its clients depend on: certificates, secrets, and
/// those of the data directory.
public record FileDiagnosis(Diagnosis found) {

  static final String SECOND_SECRET = "peer-secret-extra";

  private static final Duration SOON = Duration.ofDays(30);
  private static final Duration VERY_SOON = Duration.ofDays(3);

  /// Each step of a rotation changes the file, and none takes so long.
  private static final Duration ROTATION_STEP = Duration.ofDays(1);

  private static final int NAMED_CLIENTS = 20;
  private static final String RENEW = MemberSite.IN_DIRECTORY + MemberSite.INIT + " --renew";
  private static final String NEW_PASSWORD =
      MemberSite.IN_DIRECTORY
          + "openssl rand -hex 16 | "
          + MemberSite.INIT
          + " --root-password-file /dev/stdin"
          + " && sampo user passwd root --interactive=false <\"$dir\"/admin/root-password";

  private static Finding.Severity severity(Duration left) {
    return left.compareTo(VERY_SOON) < 0 ? critical : warning;
  }

  private static String end(Duration left) {
    return left.isNegative() ? "has ended" : "ends in " + Diagnosis.text(left);
  }

  /// @param shownTo `client` or `peer`

  public void certificate(String shownTo, Duration left) {
    if (left.compareTo(SOON) >= 0) {
      return;
    }

    found.add(
        "certificate",
        severity(left),
        ("The certificate for %ss %s. Replace its files, or those of its CA; the member reads"
                + " them without a restart.")
            .formatted(shownTo, end(left)),
        found.machine().isOfInit() ? RENEW : "");
  }

  /// Names the most urgent clients. The texts are the same at all members that a client uses.
  ///
  /// @param due the most urgent first
  public void clients(List<ExpiringClients.Client> due, Instant now) {
    for (int i = 0; i < Math.min(due.size(), NAMED_CLIENTS); i++) {
      var one = due.get(i);
      var left = Duration.between(now, one.expiry());
      int more = i == NAMED_CLIENTS - 1 ? due.size() - NAMED_CLIENTS : 0;
      found.add(
          "client-certificate",
          one.isRoutine() ? info : severity(left),
          "The certificate of the client \"%s\" at %s %s (%s)%s. %s%s"
                  .formatted(
                      one.name(),
                      one.host(),
                      end(left),
                      Times.format(one.expiry(), ZoneOffset.UTC),
                      one.endingCa().isEmpty() ? "" : " with its CA \"" + one.endingCa() + "\"",
                      advice(one),
                      more == 0
                          ? ""
                          : " Further clients whose certificates end soon: " + more + ".")
              + (one.isOfInit() ? " To write the new files, run `" + RENEW + "`." : ""));
    }
  }

  private static String advice(ExpiringClients.Client one) {
    return one.isRoutine()
        ? "It is short-lived. Renew it, unless that happens automatically."
        : ("From then on it cannot connect. Renew %s, give the client its new files, and let it"
                + " connect again.")
            .formatted(one.endingCa().isEmpty() ? "it" : "that CA");
  }

  /// @param reason why the member cannot use its current certificate, key or secret
  public void unusable(String reason) {
    found.add(
        "tls-files",
        warning,
        "It cannot use its changed TLS files, and would not start again: "
            + reason
            + ". Repair them before a restart.");
  }

  /// Finds lines of the secret file that are secrets by mistake. No rule tells a checksum from a
  /// secret, so only the age of the file tells it from a rotation.
  ///
  /// @param textLines those that are in use although they look like text
  /// @param unchanged the time since the file was last written
  public void secrets(List<Integer> textLines, int secrets, Duration unchanged) {
    if (!textLines.isEmpty()) {
      var text = SetupDiagnosis.textInUse(textLines);
      found.add(SetupDiagnosis.TEXT, critical, text);
    } else if (secrets > 1 && unchanged.compareTo(ROTATION_STEP) > 0) {
      found.add(
          SECOND_SECRET,
          critical,
          ("It accepts %d peer secrets, and --peer-secret-file has not changed for over a day."
                  + " Whoever knows one of them can pose as a member: an old secret, or a checksum"
                  + " on a line of its own. Finish the rotation. If you have begun none, follow"
                  + " \"Text in the secret file\" in security.md.")
              .formatted(secrets));
    }
  }

  /// The file of `--auth-root-password-file` has another password than root. That is harmless where
  /// it is only the initial one, but the procedures of `sampo init` log in with it.
  public void rootPassword(Path file) {
    var machine = found.machine();
    found.add(
        "root-password-file",
        machine.isOfInit() ? warning : info,
        file
            + " does not have the current password of root, so a recovery that logs in with it"
            + " fails. "
            + (machine.isOfInit()
                ? "To give root and all members a new, random one in admin/root-password, after"
                    + " which clients with the present one can no longer log in, run `"
                    + NEW_PASSWORD
                    + "`."
                : "Write the current one into it."));
  }

  /// Adds to a command of `sampo init` that all members get the files that it writes. A client gets
  /// its own from the operator. `install` sets up a service, so other members are left out.
  static Finding withInstalls(Finding one, Stream<Health> members) {
    String installs =
        members
            .filter(member -> member.place().isOfInit())
            .filter(member -> member.place().kind() == MemberSite.Kind.SYSTEMD)
            .map(member -> " && " + member.place().install(member.member()))
            .collect(Collectors.joining());
    UnaryOperator<String> completed =
        text ->
            text.replace(RENEW, RENEW + installs).replace(NEW_PASSWORD, NEW_PASSWORD + installs);
    return new Finding(
        one.id(),
        one.severity(),
        one.member(),
        completed.apply(one.text()),
        completed.apply(one.command()));
  }

  /// A recovery is over, and its file has settings that would do harm in the next one.
  public void recoverySettings(Path file) {
    found.add(
        "recovery-settings",
        warning,
        ("%s remains from a recovery. After the next loss, it could make the member overlook other"
                + " members or newer backups. Remove it; the member needs no restart.")
            .formatted(file),
        found.machine().run("rm " + MemberSite.word(file.toString())));
  }

  /// @param fault why the next startup would reject the data directory
  public void lostRecord(String fault) {
    found.add(
        "files-lost",
        critical,
        "It has all data, but will not start again: %s. Save a backup now, and follow \"When files"
                .formatted(fault)
            + " are missing\" in operations.md.");
  }

  /// Another program has deleted or changed a data file, and the member has all keys.
  ///
  /// @param isRepaired false while a restart would find the loss
  public void deleted(Duration ago, boolean isRepaired) {
    found.add(
        "files-deleted",
        warning,
        (isRepaired
                ? "Another program has deleted or changed a file in its data directory %s ago."
                        .formatted(Diagnosis.text(ago))
                    + " The member has repaired that, but a stopped one would lose data."
                : "Another program has destroyed older entries of its journal. Do not restart the"
                    + " member while this sentence is shown.")
            + " Exclude the directory from every cleanup: the files *.log are data.");
  }
}
