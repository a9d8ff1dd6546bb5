package sampo.datadir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.raft.Membership;
import sampo.storage.IoFailure;
import sampo.util.threads.Threads;

/// Keeps the [StoredMembers] of a claimed directory equal to the members in the log. Changes are
/// rare, and each is written by a thread of its own, because the Raft actor must not wait for the
/// disk. Thread-safe.
public final class CurrentMembers {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Path directory;
  private final Settings settings;

  /// The members of the flags, if they only stand in for those of lost data. They are not stored,
  /// so that the operator can still correct them.
  private final @Nullable Membership assumed;

  private volatile Membership members;
  private volatile String reachedAt;
  private String usedFlag;
  private @Nullable StoredMembers written;

  /// 0 while the file must not be written.
  private long stamp;

  CurrentMembers(Path directory, DirectoryOwner owner) {
    var found = owner.stored();
    this.directory = directory;
    this.settings = owner.settings();
    this.members = settings.initialCluster().membership();
    this.assumed = found == null && owner.manifest().hasRun() ? members : null;
    this.reachedAt = found == null ? "" : found.reachedAt();
    this.usedFlag = found == null ? "" : Objects.requireNonNullElse(found.usedFlag(), "");
  }

  /// Whether the cluster has a voter beside this member.
  boolean hasOtherVoter() {
    return members.voters().stream().anyMatch(voter -> !voter.equals(settings.memberId()));
  }

  /// Notes the members that the log names now. A new member also reads entries from before it was
  /// added, which do not count.
  public void follow(Membership now) {
    if (now.contains(settings.memberId()) && !now.equals(members)) {
      members = now;
      saveLater();
    }
  }

  /// Notes that the member has a leader, so that its peers reach it at its URL.
  public void noteReached() {
    reachedAt = PeerUrlChoice.binding(settings.initialAdvertisePeerUrls().getFirst(), settings);
    saveLater();
  }

  /// Writes the file from now on.
  ///
  /// @param confirmed the stamp of the store in the manifest
  synchronized void open(long confirmed) {
    stamp = confirmed;
    written = null;
    save();
  }

  /// Writes the last change, before the directory is released.
  synchronized void close() {
    save();
    stamp = 0;
  }

  private void saveLater() {
    Threads.named("stored-members").newThread(this::save).start();
  }

  private synchronized void save() {
    Membership now = members;
    if (stamp == 0 || (now.equals(assumed) && written == null && reachedAt.isEmpty())) {
      return;
    }
    HttpUrl flag = settings.given().peerUrl();
    if (flag != null && !flag.address().equals(usedFlag)) {
      boolean isNew =
          settings.initialAdvertisePeerUrls().getFirst().address().equals(flag.address())
              && !HttpUrl.addresses(now.urlsOf(settings.memberId())).contains(flag.address());
      usedFlag = isNew ? "" : flag.address();
    }
    long cluster = settings.initialCluster().clusterId();
    var next =
        new StoredMembers(cluster, settings.memberId(), settings.name(), now, usedFlag, reachedAt);
    try {
      if (!next.equals(written)) {
        next.write(directory, stamp);
        written = next;
      }
    } catch (IOException failed) {
      LOGGER.warn("the list of members was not saved: {}", IoFailure.explain(directory, failed));
      discard();
    }
  }

  /// Without the file the next startup reads the store. A deletion works on a full disk too.
  private void discard() {
    written = null;
    var _ = directory.resolve(StoredMembers.FILE).toFile().delete();
  }
}
