package sampo.datadir;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.config.ApplicationConf;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.state.apply.MemberTable;
import sampo.state.mvcc.Store;
import sampo.storage.BackendException;

/// The members of the cluster according to a data directory. A startup needs them before it opens
/// the journal and the store, and also if these are corrupt, so the file `members` has a copy.
///
/// The file has the stamp of the startup that wrote it. Releases up to 0.4.0 change the stamp and
/// not the file, so after a rollback the store counts first.
///
/// @param name the name of the owner at its last startup
/// @param members they include `self`
/// @param usedFlag the address in `--initial-advertise-peer-urls` that is known not to be a new
///   one; empty for none, and null if the data do not tell
/// @param reachedAt the [PeerUrlChoice#binding] with which the owner last had a leader; or empty
public record StoredMembers(
    long clusterId,
    MemberId self,
    String name,
    Membership members,
    @Nullable String usedFlag,
    String reachedAt) {

  static final String FILE = "members";

  /// Reads the directory of a member that has not started yet.
  ///
  /// @return null if no data name the members, or [DataDirectory#claim] has a failure to explain
  public static @Nullable StoredMembers find(Settings flags) {
    Path directory = DataDirectory.of(flags.dataDir());
    try {
      var manifest = DirectoryManifest.read(directory);
      if (manifest == null) {
        return null;
      }
      try (var _ = DirectoryLock.acquire(directory, "another member")) {
        return find(directory, manifest, flags.name());
      }
    } catch (IOException explainedByClaim) {
      return null;
    }
  }

  /// Reads a locked directory; null if no member has run there, or nothing names the members.
  ///
  /// @param name stands for the name of the owner if the data have none
  static @Nullable StoredMembers find(Path directory, DirectoryManifest manifest, String name)
      throws IOException {
    if (!manifest.hasRun() || manifest.isRemoved()) {
      return null;
    }
    JsonObject json = read(directory);
    StoredMembers copy = json == null ? null : decode(json, manifest);
    if (json != null && copy != null && json.get("stamp").getAsLong() == manifest.store()) {
      return copy;
    }
    var self = new MemberId(manifest.member());
    MemberTable table = readStore(directory, manifest);
    var entry = table.membership();
    // A cluster of one may have grown since the copy was written.
    if (entry == null && copy != null && copy.hasPeers()) {
      return copy;
    }
    Membership members = entry == null ? JoinedMembers.read(directory) : Membership.of(entry);
    if (members == null || !members.contains(self)) {
      return null;
    }
    String owner = Objects.requireNonNullElse(table.nameOf(self), name);
    return new StoredMembers(manifest.cluster(), self, owner, members, null, "");
  }

  /// The addresses of the peers in the file, also after a removal; empty without the file.
  static Set<String> lastPeers(Path directory, DirectoryManifest manifest) throws IOException {
    JsonObject json = read(directory);
    StoredMembers copy = json == null ? null : decode(json, manifest);
    return copy == null
        ? Set.of()
        : copy.members.peersOf(copy.self).stream()
            .flatMap(peer -> HttpUrl.addresses(copy.members.urlsOf(peer)).stream())
            .collect(Collectors.toSet());
  }

  /// The table is empty if the store cannot be used. [DirectoryRepair] deals with that.
  private static MemberTable readStore(Path directory, DirectoryManifest manifest)
      throws IOException {
    Path store = DataDirectory.store(directory);
    if (new StampedDirectory(store).fault(manifest.store()) != null) {
      return new MemberTable();
    }
    try (var backend = new StoreFiles(store).open(ApplicationConf.load())) {
      return MemberTable.of(Store.rows(backend, MemberTable.TABLE));
    } catch (BackendException unusable) {
      return new MemberTable();
    }
  }

  private static @Nullable JsonObject read(Path directory) throws IOException {
    String text = CheckedText.readIfIntact(directory.resolve(FILE));
    return text == null ? null : JsonParser.parseString(text).getAsJsonObject();
  }

  /// Null for the file of another member or cluster.
  private static @Nullable StoredMembers decode(JsonObject json, DirectoryManifest manifest)
      throws IOException {
    if (json.get("cluster").getAsLong() != manifest.cluster()
        || json.get("member").getAsLong() != manifest.member()) {
      return null;
    }
    return new StoredMembers(
        manifest.cluster(),
        new MemberId(manifest.member()),
        json.get("name").getAsString(),
        JoinedMembers.decode(json.get("members").getAsString()),
        json.get("usedFlag").getAsString(),
        json.get("reachedAt").getAsString());
  }

  /// Writes the file durably and atomically.
  ///
  /// @param stamp that of the store in the manifest
  void write(Path directory, long stamp) throws IOException {
    var json = new JsonObject();
    json.addProperty("stamp", stamp);
    json.addProperty("cluster", clusterId);
    json.addProperty("member", self.value());
    json.addProperty("name", name);
    json.addProperty("members", JoinedMembers.encode(members));
    json.addProperty("usedFlag", Objects.requireNonNullElse(usedFlag, ""));
    json.addProperty("reachedAt", reachedAt);
    CheckedText.replace(directory.resolve(FILE), json + "\n");
  }

  public boolean hasPeers() {
    return !members.peersOf(self).isEmpty();
  }
}
