package sampo.startup;

import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.config.HttpUrl;
import sampo.config.Survivor;

/// The evidence that a process shares while it has not started its member. All processes decide
/// from the same reports, and so agree on the one that acts.
///
/// The components of this record and of those in it are sent by name, as JSON. Never rename one.
///
/// @param named the addresses of the members in its flags and its data
/// @param asked the addresses that it asks
/// @param givesWay null unless it has data that `--continue-from` keeps out of their cluster
/// @param claims whether it is about to begin a cluster, which no other process may then
/// @param isRemoved see [Disk.Removed]; false up to 0.5.0
/// @param hasSurvivor whether it has `--continue-from`, with or without data; false up to 0.6.0
public record StartupReport(
    String name,
    String address,
    Set<String> named,
    Set<String> asked,
    Powers powers,
    @Nullable GivesWay givesWay,
    Backups backups,
    boolean claims,
    boolean isRemoved,
    boolean hasSurvivor) {

  /// The actions that its flags allow.
  ///
  /// @param bootstraps whether it may begin an empty cluster
  /// @param restores whether it restores a backup if no member has data
  /// @param helps whether it restores a backup that is newer than the data of a survivor
  /// @param isFirst see [StartupFlags#isFirst]
  /// @param declaration as [sampo.config.RestoreSettings#declaration]; empty for none
  public record Powers(
      boolean bootstraps, boolean restores, boolean helps, boolean isFirst, String declaration) {
    public Powers {
      Objects.requireNonNull(declaration);
    }
  }

  /// @param state see [Disk.Inspected]
  public record GivesWay(Survivor survivor, @Nullable DataState state, boolean isComplete) {
    public GivesWay {
      Objects.requireNonNull(survivor.name());
    }
  }

  public StartupReport {
    Stream.of(name, address, powers, backups).forEach(Objects::requireNonNull);
    named.forEach(HttpUrl::ofAddress);
    named = Set.copyOf(named);
    asked = Set.copyOf(asked);
  }

  /// The state in its data directory.
  Optional<DataState> data() {
    return Optional.ofNullable(givesWay).map(GivesWay::state);
  }
}
