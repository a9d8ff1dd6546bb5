package sampo.config.flags;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.config.InvalidSettings;
import sampo.config.MembershipSettings;
import sampo.config.RestoreSettings;
import sampo.config.Survivor;

/// The flags that bring a cluster back after a disaster. All members get the same, and keep them.
/// etcd has none.
final class RecoveryFlags {

  @Option(
      names = "--auto-restore",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description =
          "If no member has data, restore the newest state in --backup-dir. Needs"
              + " --initial-cluster-state=auto.")
  private boolean automatic;

  @Option(
      names = "--initial-snapshot",
      paramLabel = "BACKUP",
      description = "Restore this backup if the member bootstraps the cluster (with state auto).")
  private String snapshot = "";

  @Option(
      names = "--initial-snapshot-to",
      paramLabel = "TIME|REVISION",
      description = "The state that --initial-snapshot or --auto-restore restores (RFC 3339).")
  private String to = "";

  @Option(
      names = "--initial-snapshot-timeline",
      paramLabel = "HEX",
      description = "The timeline that --initial-snapshot or --auto-restore restores.")
  private String timeline = "";

  @Option(
      names = "--initial-snapshot-declared-at",
      paramLabel = "TIME",
      description =
          "Restore the declared state even if it was restored before, unless the cluster has been"
              + " recovered since this time (RFC 3339).")
  private String declaredAt = "";

  @Option(
      names = "--initial-snapshot-accept-loss",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description =
          "Restore the declared state although --backup-dir cannot be read or written, or records"
              + " members that do not respond. Newer writes there are given up. It ends a day after"
              + " --initial-snapshot-declared-at.")
  private boolean acceptsLoss;

  @Option(
      names = "--initial-snapshot-identity",
      paramLabel = "FILE",
      description = "Private keys of age for --initial-snapshot and --auto-restore.")
  private String identity = "";

  @Option(
      names = "--continue-from",
      paramLabel = "NAME@CLUSTER",
      description =
          "Let the cluster with this id continue from one member, once; the others rejoin. A newer"
              + " state of another member or of --backup-dir is taken instead, unless :accept-loss"
              + " follows. With :ignore-silent, members that do not respond count as gone for"
              + " good.")
  private String survivor = "";

  /// @throws InvalidSettings if a value is wrong, or has no effect
  RestoreSettings restore() {
    return new RestoreSettings(
        automatic,
        snapshot,
        to.strip(),
        timeline.strip(),
        identity,
        declaredAt.strip(),
        acceptsLoss);
  }

  /// @throws InvalidSettings if the value is wrong
  @Nullable Survivor survivor() {
    return survivor.isBlank() ? null : Survivor.parse(survivor.strip());
  }

  /// Only the command acts on these flags. An embedded member would begin empty in spite of them.
  static void requireNoneForEmbedded(MembershipSettings settings) {
    if (settings.restore().automatic() || settings.survivor() != null) {
      throw new InvalidSettings(
          "--auto-restore and --continue-from work only with \"sampo server\", not in an"
              + " application");
    }
  }
}
