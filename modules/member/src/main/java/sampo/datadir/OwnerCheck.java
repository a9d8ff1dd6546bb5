package sampo.datadir;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.raft.Membership;

/// Compares the flags of a member with the owner of its data directory, once the store is open.
///
/// @param settings those of the owner ([DirectoryOwner])
/// @param restored null unless a restore has named the members
record OwnerCheck(
    Path folder,
    Settings settings,
    DirectoryManifest manifest,
    @Nullable RestoredMembers restored) {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// As [DataDirectory#requireOwn], for a member that was not removed.
  void require(Settings given, @Nullable Membership membership, @Nullable String name) {
    boolean isOwn =
        membership == null
            ? isOwnByFlags(given)
            : isOwnByMembership(
                restored == null ? given : restored.complete(given), membership, name);
    if (!isOwn && !given.service().membership().forceNewCluster()) {
      Settings flags = given.beganWith(manifest.origin());
      throw new InvalidSettings(
          "%s belongs to %s, and these flags describe %s: give the flags it was first started with"
                  .formatted(
                      folder,
                      owner(manifest.member(), manifest.cluster()),
                      owner(flags.memberId().value(), flags.initialCluster().clusterId()))
              + " (--initial-cluster, --initial-cluster-token, --name), or another --data-dir"
              + formerly(membership, name)
              + ". If all other members are lost, start once with --force-new-cluster"
              + " --force-new-cluster-bump-amount=1000000000");
    }
  }

  private String formerly(@Nullable Membership membership, @Nullable String name) {
    return membership == null || name == null
        ? ""
        : (". It last ran with --name=%s --initial-advertise-peer-urls=%s; one of the two may"
                + " change at a time")
            .formatted(name, String.join(",", membership.urlsOf(settings.memberId())));
  }

  /// Until the data name the members, the flags must describe the member and the cluster in the
  /// manifest. A member that joins a cluster has its ids from the others, so its flags prove
  /// nothing. If a restore has named the members, the flags must only describe this one.
  private boolean isOwnByFlags(Settings given) {
    if (restored != null) {
      return restored.isOwner(given) || given.name().equals(restored.name());
    }
    Settings flags = given.beganWith(manifest.origin());
    var identity = settings.initialCluster().identity();
    boolean joins =
        given.initialClusterState() != Settings.ClusterState.NEW
            || (identity != null && identity.members() != null);
    boolean isSameCluster = manifest.cluster() == flags.initialCluster().clusterId();
    boolean hasLostStore = manifest.hasRun();
    return joins
        || (settings.memberId().equals(flags.memberId()) && (isSameCluster || hasLostStore));
  }

  /// Once the data name the members, the URL of this member must not be that of another one, and
  /// the name and the URL must not both have changed.
  private boolean isOwnByMembership(Settings given, Membership membership, @Nullable String name) {
    var self = settings.memberId();
    if (!membership.contains(self)) {
      // The store of another member, from just before this one was added.
      return true;
    }
    var own = given.initialAdvertisePeerUrls().stream().map(HttpUrl::text).toList();
    String address = given.initialAdvertisePeerUrls().getFirst().address();
    boolean hasMoved = own.stream().noneMatch(membership.urlsOf(self)::contains);
    boolean isAnother =
        membership.peersOf(self).stream()
            .anyMatch(peer -> HttpUrl.addresses(membership.urlsOf(peer)).contains(address));
    if (isAnother || (hasMoved && !given.name().equals(name))) {
      return false;
    }
    // A forced cluster takes the new URL into its list of members.
    boolean isForced = given.service().membership().forceNewCluster();
    warnIfMoved(hasMoved && !isForced, given.name(), membership.urlsOf(self), own);
    return true;
  }

  /// The other members may know the new URL already, although this one has not heard of it.
  private static void warnIfMoved(
      boolean hasMoved, String name, List<String> urls, List<String> own) {
    if (hasMoved) {
      LOGGER.warn(
          "the others have expected this member at {}, and its flags say {}: unless that was"
              + " changed in the meantime, do so with \"sampo member update {} {}\". If most"
              + " members have new addresses, that needs all of them first: start each with an"
              + " --initial-cluster that has the new addresses of all",
          urls,
          own,
          name,
          own.getFirst());
    }
  }

  private static String owner(long member, long cluster) {
    return "member %s of cluster %s"
        .formatted(DirectoryManifest.hex(member), Long.toHexString(cluster));
  }
}
