package torture;

import java.util.List;
import java.util.stream.Stream;

/// The rows of the [DiagnosisMatrix]: states of a cluster of three, with all findings of `sampo
/// doctor` that need action, in their order, and all alerts that fire if the state lasts. m1 leads
/// when a row begins.
enum Situation {
  FIRST_START(Run.ALWAYS, "", ""),
  TUNNEL(Run.LONG, "", ""),
  PAUSED(Run.LONG, "member-down m3", "MemberDown", Fault.Pause.class),
  FULL_DISK(Run.LONG, "disk-full m3", "DiskFull"),
  ALMOST_FULL_DISK(Run.LONG, "disk-full m3", "DiskLow"),
  HUNG_SYNCS(Run.LONG, "slow-disk m3", "DiskStalls MemberWithdrawn", Fault.HungSyncs.class),
  NO_SPACE_ALARM(Run.ALWAYS, "no-space", "NoSpace"),
  CORRUPT_ALARM(Run.LONG, "corrupt", "Corrupt"),
  FOLLOWERS_PARTED(Run.LONG, "link-down m2", "PeerUnreachable", Fault.Part.class),
  ISOLATED(
      Run.CONTINUES,
      "member-locked-out m3",
      "MemberWithdrawn NoLeader PeerUnreachable",
      Fault.Isolate.class),
  TUNNEL_TO_ISOLATED(
      Run.CONTINUES, "member-down m1, member-down m2", "MemberWithdrawn NoLeader PeerUnreachable"),
  KILLED(
      Run.ALWAYS,
      "member-down m3",
      "MemberDown",
      Fault.Kill.class,
      Fault.KillTwice.class,
      Fault.KillAtReopening.class,
      Fault.Move.class,
      Fault.Terminate.class,
      Fault.PowerCut.class),
  POD_PENDING(Run.CONTINUES, "member-down m3", "MemberMissing"),
  TWO_KILLED(Run.CONTINUES, "member-down m2, member-down m3", "MemberDown NoLeader"),
  DATA_LOST(Run.CONTINUES, "member-waits m3, member-down m2", "MemberDown NoLeader"),
  DATA_AND_BACKUPS_LOST(
      Run.CONTINUES,
      "lost-data m3, member-down m2",
      "DataLost MemberDown NoLeader",
      Fault.LoseData.class),
  MUTE(
      Run.LONG,
      "member-locked-out m3",
      "MemberWithdrawn NoLeader PeerUnreachable",
      Fault.Mute.class),
  DEAF(
      Run.LONG,
      "member-locked-out m3",
      "MemberWithdrawn NoLeader PeerUnreachable",
      Fault.Deafen.class),
  PARTED_FROM_LEADER(Run.LONG, "link-down m3", "MemberWithdrawn NoLeader PeerUnreachable"),
  PACKET_LOSS(Run.LONG, "", "", Fault.Lose.class),
  PACKET_DELAY(Run.LONG, "", "", Fault.Slow.class),
  SLOW_SYNCS(Run.LONG, "slow-disk m3", "DiskSlow", Fault.SlowSyncs.class),
  IO_ERRORS(Run.LONG, "member-down m3", "MemberDown", Fault.FailWrites.class),
  CORRUPT_FILE_REPAIRED(Run.LONG, "", "", Fault.DamageData.class, Fault.DeleteLogs.class),
  BACKUPS_FAIL(Run.LONG, "archive-lag m3", "ArchiveLags"),
  ALL_KILLED(Run.LONG, "no member responds", "MemberDown", Fault.KillAll.class),
  ALL_PODS_PENDING(Run.CONTINUES, "no member responds", "NoMembers"),
  COLD_START(Run.CONTINUES, "", ""),
  LEARNER_ADDED(Run.LONG, "", "MemberMissing"),
  LEARNER_JOINED(Run.CONTINUES, "", ""),
  UPGRADE_UNDER_WAY(Run.LONG, "", ""),
  BURST_MISSED_BY_ONE(Run.LONG, "", ""),
  EMPTY_BESIDE_BACKUPS(Run.LONG, "empty-cluster", "ClusterEmptied"),
  REPLACED(Run.LONG, "", "", Fault.Replace.class);

  /// When a row runs.
  enum Run {
    ALWAYS,
    /// Only before a release.
    LONG,
    /// After the row before it, whose state is not undone.
    CONTINUES
  }

  final Run run;
  private final String findings;
  private final String alerts;
  private final Class<?>[] faults;

  /// @param faults the faults of [Torture] that cause this state
  Situation(Run run, String findings, String alerts, Class<?>... faults) {
    this.run = run;
    this.findings = findings;
    this.alerts = alerts;
    this.faults = faults;
  }

  /// Each as its id and its member.
  List<String> findings() {
    return findings.isEmpty() ? List.of() : List.of(findings.split(", "));
  }

  List<String> alerts() {
    return alerts.isEmpty()
        ? List.of()
        : Stream.of(alerts.split(" ")).map("Sampo"::concat).toList();
  }

  List<Class<?>> faults() {
    return List.of(faults);
  }

  /// Whether `sampo doctor` points to the recovery that discards data.
  boolean hasLostQuorum() {
    return this == TWO_KILLED || this == DATA_LOST || this == DATA_AND_BACKUPS_LOST;
  }
}
