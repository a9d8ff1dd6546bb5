package sampo.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings that protect the data, and etcd's feature gates.
///
/// @param corruptCheckTime time between two comparisons of all stores; zero for never
///   (`--corrupt-check-time`)
/// @param compactHashCheckTime time between two comparisons of the stores after compactions; zero
///   for never (`--compact-hash-check-time`)
/// @param gates the gates that `--feature-gates` sets. The others have etcd's default, except
///   CompactHashCheck and LeaseCheckpoint, which are on.
/// @param syncsLog whether entries are on the disk before they are acknowledged; false for
///   `--unsafe-no-fsync`
public record IntegritySettings(
    Duration corruptCheckTime,
    Duration compactHashCheckTime,
    Map<FeatureGate, Boolean> gates,
    boolean syncsLog) {

  /// The feature gates of etcd (`features.EtcdFeatureGate`). Gates with a text have no effect in
  /// Sampo; the text says why.
  public enum FeatureGate {
    StopGRPCServiceOnDefrag("Defragment stops nothing"),
    InitialCorruptCheck(false),
    CompactHashCheck(true),
    LeaseCheckpoint(true),
    LeaseCheckpointPersist("every checkpoint of a lease is kept in the store"),
    SetMemberLocalAddr(false),
    TxnModeWriteWithSharedBuffer("transactions have no buffer to share or to copy"),
    FastLeaseKeepAlive("a renewal is answered once a quorum has confirmed the leader"),
    PriorityRequest("the leader ends leases beside the queue of requests"),
    NonBlockingDefrag("Defragment never blocks requests");

    private final boolean onByDefault;
    private final @Nullable String whyIdle;

    FeatureGate(boolean onByDefault) {
      this.onByDefault = onByDefault;
      this.whyIdle = null;
    }

    FeatureGate(String whyIdle) {
      this.onByDefault = false;
      this.whyIdle = whyIdle;
    }
  }

  /// @throws InvalidSettings if a time is negative
  public IntegritySettings {
    gates = Map.copyOf(gates);
    if (corruptCheckTime.isNegative() || compactHashCheckTime.isNegative()) {
      throw new InvalidSettings("--corrupt-check-time and the like must not be negative");
    }
  }

  /// Whether a gate that has an effect is on.
  public boolean isOn(FeatureGate gate) {
    return gates.getOrDefault(gate, gate.onByDefault);
  }

  /// One line for each gate that was set and has no effect, and a warning if the log is not synced.
  public List<String> notes() {
    var idle =
        Stream.of(FeatureGate.values())
            .filter(gate -> gate.whyIdle != null && gates.containsKey(gate))
            .map(gate -> "--feature-gates=%s has no effect: %s".formatted(gate, gate.whyIdle));
    var unsafe =
        Stream.of(
                "--unsafe-no-fsync: a crash of the machine can lose acknowledged writes. Use it for"
                    + " tests only")
            .filter(_ -> !syncsLog);
    return Stream.concat(unsafe, idle).toList();
  }
}
