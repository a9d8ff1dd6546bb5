package sampo.datadir;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.config.HttpUrl;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.flags.Flags;

/// The initial members that a restore has named, and the one that the data directory is for.
///
/// As in etcd, they replace `--initial-cluster` and `--initial-cluster-token` at each startup: run
/// books give these flags only to the restore. The flags of the member must still identify it,
/// because two processes with one member id could vote twice in a term.
///
/// @param name the member that owns the directory
public record RestoredMembers(InitialCluster cluster, String name) {

  static final String FILE = "initial-cluster";

  /// @throws InvalidSettings if the cluster has no member of this name
  public RestoredMembers {
    var _ = cluster.urls(name);
  }

  /// The members in a directory `member`; null if no restore has named any.
  static @Nullable RestoredMembers read(Path directory) throws IOException {
    String text = CheckedText.read(directory.resolve(FILE));
    if (text == null) {
      return null;
    }
    var json = JsonParser.parseString(text).getAsJsonObject();
    return new RestoredMembers(
        InitialCluster.parse(json.get("members").getAsString(), json.get("token").getAsString()),
        json.get("name").getAsString());
  }

  /// Writes the file durably and atomically.
  void write(Path directory) throws IOException {
    var json = new JsonObject();
    json.addProperty("name", name);
    json.addProperty("members", text());
    json.addProperty("token", cluster.token());
    CheckedText.replace(directory.resolve(FILE), json + "\n");
  }

  /// The value of `--initial-cluster`.
  String text() {
    return cluster.members().entrySet().stream()
        .flatMap(member -> member.getValue().stream().map(url -> member.getKey() + "=" + url))
        .collect(Collectors.joining(","));
  }

  /// A manifest with the ids of this member and cluster.
  DirectoryManifest identify(DirectoryManifest manifest) {
    var began = new InitialCluster(cluster.members(), cluster.token(), manifest.origin());
    return manifest.of(began.clusterId(), began.memberId(name));
  }

  /// The peer URLs of a member. Without `--initial-advertise-peer-urls` they are those of the
  /// restore, if the member listens for them.
  static List<HttpUrl> peerUrls(Map<String, List<HttpUrl>> restored, Settings flags) {
    List<HttpUrl> given = flags.initialAdvertisePeerUrls();
    List<HttpUrl> named = restored.getOrDefault(flags.name(), List.of());
    HttpUrl listened = flags.listenPeerUrls().getFirst();
    boolean isFromRestore =
        (flags.given().peerUrl() == null || given.getFirst().text().equals(Flags.PEER_URL))
            && named.size() == 1
            && named.getFirst().port() == listened.port()
            && named.getFirst().secure() == listened.secure();
    return isFromRestore ? named : given;
  }

  /// The flags with the peer URL that they leave out, until there are [StoredMembers].
  Settings complete(Settings flags) {
    return flags.advertising(peerUrls(cluster.members(), flags));
  }

  /// Whether flags have the peer URL of the owner, and not the name of another member.
  boolean isOwner(Settings flags) {
    return cluster.urls(name).containsAll(peerUrls(cluster.members(), flags))
        && (flags.name().equals(name) || !cluster.members().containsKey(flags.name()));
  }

  /// The members for the first startup. A single member has no peers that know its name or its URL,
  /// so it takes both from its flags. If these list other members, the directory may be meant for
  /// one of them: then the name or the URL must match.
  ///
  /// @param directory named in the error
  /// @throws InvalidSettings if the directory was restored for another member
  RestoredMembers startedWith(Settings flags, Path directory) {
    boolean isOwner = isOwner(flags);
    boolean listsNoOther =
        flags.initialCluster().members().size() == 1 && flags.given().error() == null;
    if (cluster.members().size() == 1 && (isOwner || flags.name().equals(name) || listsNoOther)) {
      var alone = Map.of(flags.name(), peerUrls(cluster.members(), flags));
      return new RestoredMembers(new InitialCluster(alone, cluster.token()), flags.name());
    }
    if (!isOwner) {
      throw new InvalidSettings(
          ("%s was restored for another member than these flags describe, in the cluster %s: give"
                  + " --name=%s --initial-advertise-peer-urls=%s, or move it aside and restore the"
                  + " backup again with the flags of this member")
              .formatted(directory, text(), name, cluster.urls(name).getFirst()));
    }
    return this;
  }
}
