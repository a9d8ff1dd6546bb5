package sampo.startup;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// The members of a cluster, as a backup location records them. A member without data learns from
/// it whom to ask, although its flags are those of an earlier membership.
///
/// @param token the [#hash] of `--initial-cluster-token`
/// @param addresses the [sampo.config.HttpUrl#address] of each member
/// @param unstarted the addresses of those that have never run; none in the records up to 0.6.0
/// @param revision one that the cluster has reached, or has reserved before it served a client
/// @param millis the time of the record, since the epoch
public record MemberRecord(
    long clusterId,
    long token,
    Set<String> addresses,
    Set<String> unstarted,
    long revision,
    long millis) {

  public MemberRecord {
    addresses = Collections.unmodifiableSet(new TreeSet<>(addresses));
    unstarted = Set.copyOf(Objects.requireNonNullElse(unstarted, Set.of()));
  }

  public static long hash(String token) {
    return Hashing.sha256().hashString(token, StandardCharsets.UTF_8).asLong();
  }

  boolean hasRun(String address) {
    return addresses.contains(address) && !unstarted.contains(address);
  }

  /// Whether it describes the installation of some flags, and not another one with the same
  /// location.
  boolean belongsTo(StartupFlags flags) {
    return (token == hash(flags.cluster().token()) || clusterId == flags.cluster().clusterId())
        && !Collections.disjoint(addresses, flags.addresses());
  }
}
