package sampo.startup;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import sampo.config.InitialCluster;
import sampo.config.RestoreSettings;
import sampo.config.Settings;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;
import sampo.remedy.Remedy;
import sampo.remedy.Setting;

/// The operator's settings that concern a startup.
///
/// @param cluster the `--initial-` flags; they include this member
/// @param survivor null without `--continue-from`
/// @param canRestore false inside an application, where no backup is restored
public record StartupFlags(
    String name,
    ClusterState state,
    InitialCluster cluster,
    RestoreSettings restore,
    @Nullable Survivor survivor,
    boolean canRestore) {

  /// The flags of `sampo server`.
  public static StartupFlags of(Settings settings) {
    var membership = settings.service().membership();
    return new StartupFlags(
        settings.name(),
        settings.initialClusterState(),
        settings.initialCluster(),
        membership.restore(),
        membership.survivor(),
        true);
  }

  /// These flags for a process that recovers no cluster.
  public StartupFlags withoutRecovery() {
    return new StartupFlags(
        name, state, cluster, new RestoreSettings(false, "", "", "", ""), null, false);
  }

  /// These flags at a time. `--initial-snapshot-accept-loss` ends a day after its declaration: one
  /// that was forgotten must not bring old data back when a location fails for a moment.
  public StartupFlags at(Instant now) {
    if (restore.declaredAt().isEmpty()
        || OffsetDateTime.parse(restore.declaredAt()).plusDays(1).toInstant().isAfter(now)) {
      return this;
    }
    var careful =
        new RestoreSettings(
            restore.automatic(),
            restore.snapshot(),
            restore.to(),
            restore.timeline(),
            restore.identity(),
            restore.declaredAt());
    return new StartupFlags(name, state, cluster, careful, survivor, canRestore);
  }

  /// The [HttpUrl#address] of this member.
  public String address() {
    return cluster.urls(name).getFirst().address();
  }

  /// The remedy for a member that has stopped, because its data do not fit those of its peers.
  public Remedy rejoining() {
    return cluster.members().size() > 1
        ? Remedy.rejoin(address())
        : Remedy.rejoin(address(), new Setting.AllMembers());
  }

  /// The addresses of `--initial-cluster`, with that of this member.
  Set<String> addresses() {
    var all = new TreeSet<String>();
    cluster.members().values().forEach(urls -> all.add(urls.getFirst().address()));
    return all;
  }

  /// Whether this member acts if several have the same state.
  boolean isFirst() {
    return state == ClusterState.AUTO && name.equals(Collections.min(cluster.members().keySet()));
  }
}
