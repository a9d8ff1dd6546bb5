package sampo.startup;

import com.google.gson.annotations.SerializedName;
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
/// The components of this record and of those in it are sent as JSON. Never change the name that
/// one has there.
///
/// @param named the addresses of the members in its flags and its data
/// @param asked the addresses that it asks
/// @param heldData null unless it has data that `--continue-from` keeps out of their cluster
/// @param claims whether it is about to begin a cluster, which no other process may then
/// @param isRemoved see [Disk.Removed]; false up to 0.5.0
/// @param hasSurvivor whether it has `--continue-from`, with or without data; false up to 0.6.0
public record StartupReport(
    String name,
    String address,
    Set<String> named,
    Set<String> asked,
    Powers powers,
    @SerializedName("givesWay") @Nullable HeldData heldData,
    BackupDirContents backups,
    boolean claims,
    boolean isRemoved,
    boolean hasSurvivor) {

  /// The actions that its flags allow.
  ///
  /// @param bootstraps whether it may begin an empty cluster
  /// @param restores whether it restores a backup if no member has data
  /// @param canRestore whether it is able to restore a backup, which it does if that is newer than
  ///   the data of the member that `--continue-from` names
  /// @param isFirst see [StartupFlags#isFirst]
  /// @param declaration as [sampo.config.RestoreSettings#declaration]; empty for none
  public record Powers(
      boolean bootstraps,
      boolean restores,
      @SerializedName("helps") boolean canRestore,
      boolean isFirst,
      String declaration) {
    public Powers {
      Objects.requireNonNull(declaration);
    }
  }

  /// The data of a member that `--continue-from` holds back until the recovery is decided.
  ///
  /// @param survivor the value of that flag
  /// @param state see [Disk.Inspected]
  public record HeldData(Survivor survivor, @Nullable DataState state, boolean isComplete) {
    public HeldData {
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
    return Optional.ofNullable(heldData).map(HeldData::state);
  }
}
