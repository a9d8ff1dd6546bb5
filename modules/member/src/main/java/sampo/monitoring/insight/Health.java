package sampo.monitoring.insight;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.config.HttpUrl;

/// The report of a member at `/dashboard/api/health`: what is wrong with it, and the facts by which
/// `sampo doctor` compares members. Ids are in hexadecimal.
///
/// @param version the version of etcd that the member behaves as
/// @param sampoVersion null in the report of Sampo 0.2.0
/// @param time in milliseconds since 1970
/// @param leader the id of the leader that the member knows; null if it knows none
/// @param members the names of the members by their ids, as this member knows them
/// @param voters the ids of those that vote
/// @param silent the ids of those that this member does not hear
/// @param settings those that should be the same at all members, by the names of their flags
/// @param setup null in the report of Sampo 0.2.0
/// @param state null in the reports before Sampo 0.4.0
/// @param data null in the reports up to Sampo 0.4.0
/// @param waiting why other members do not start, by their ids; null up to Sampo 0.4.0
/// @param machine null up to Sampo 0.5.0
/// @param peerUrls the first one of each member, by their ids; null up to Sampo 0.5.0
public record Health(
    String member,
    String id,
    String cluster,
    String version,
    @Nullable String sampoVersion,
    long time,
    long term,
    @Nullable String leader,
    long commitIndex,
    long appliedIndex,
    Map<String, String> members,
    List<String> voters,
    List<String> silent,
    Map<String, String> settings,
    List<Finding> findings,
    @Nullable Setup setup,
    @Nullable State state,
    @Nullable DataIdentity data,
    @Nullable Map<String, String> waiting,
    @Nullable MemberSite machine,
    @Nullable Map<String, String> peerUrls) {

  /// The time in which the members that run have connected to one that starts.
  private static final long STARTUP_SECONDS = 10;

  /// The facts that decide whether a member takes part in the cluster.
  ///
  /// @param lostData whether it has lost its data, and may not vote yet
  /// @param diskFails whether its disk stalls or rejects writes
  public record State(long uptimeSeconds, boolean lostData, boolean diskFails) {}

  /// The machine, as far as it is known.
  MemberSite place() {
    return machine == null ? MemberSite.UNKNOWN : machine;
  }

  /// The peer URL of the member with an id, if this report has it.
  Optional<HttpUrl> peerUrl(String member) {
    return Optional.ofNullable(peerUrls)
        .map(urls -> urls.get(member))
        .flatMap(url -> HttpUrl.firstOf(List.of(url)));
  }

  boolean hasJustStarted() {
    return state != null && state.uptimeSeconds < STARTUP_SECONDS;
  }

  boolean hasLostData() {
    return state != null && state.lostData;
  }

  boolean cannotVote() {
    return state != null && (state.lostData || state.diskFails);
  }

  /// How a member is protected.
  ///
  /// @param clientTls whether it serves TLS, and plaintext only to its own machine
  /// @param peerTls whether a process needs a secret or a certificate to connect to its peer port
  /// @param secrets the fingerprints of its peer secrets, first the presented one
  /// @param failedHandshakes the ids of the members that run, but to which TLS rejects connections
  /// @param findings those that only `doctor --production` reports; null up to Sampo 0.4.0
  public record Setup(
      boolean authentication,
      boolean clientTls,
      boolean peerTls,
      boolean compaction,
      boolean backups,
      List<String> secrets,
      List<String> failedHandshakes,
      @Nullable List<Finding> findings) {}
}
