package sampo.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;
import sampo.raft.Membership;

/// The initial members of a cluster, with the ids of the members and of the cluster.
///
/// The ids are hashes of flags that are the same on every member, so the members agree on them
/// without communication (etcd: `membership.computeMemberID`, `RaftCluster.genID`).
///
/// @param members the peer URLs of each member by its name (`--initial-cluster`)
/// @param token makes the ids of two clusters with the same URLs different
///   (`--initial-cluster-token`)
/// @param origin the snapshot that the cluster began with; 0 if it began without data. Members that
///   began with different data get different ids of the cluster, and do not talk to each other
/// @param identity the ids of the cluster and of this member, if they are known otherwise
public record InitialCluster(
    Map<String, List<HttpUrl>> members, String token, long origin, @Nullable Identity identity) {

  /// A cluster that began without data.
  public InitialCluster(Map<String, List<HttpUrl>> members, String token) {
    this(members, token, 0);
  }

  /// A cluster whose ids are computed.
  public InitialCluster(Map<String, List<HttpUrl>> members, String token, long origin) {
    this(members, token, origin, null);
  }

  /// @throws InvalidSettings if there is no member, or a URL occurs twice
  public InitialCluster {
    if (members.isEmpty()) {
      throw new InvalidSettings("--initial-cluster names no member");
    }
    Map<String, List<HttpUrl>> copy = new LinkedHashMap<>();
    Set<HttpUrl> seen = new HashSet<>();
    members.forEach((name, urls) -> copy.put(name, urls.stream().sorted().toList()));
    copy.values().stream()
        .flatMap(List::stream)
        .filter(url -> !seen.add(url))
        .findFirst()
        .ifPresent(url -> {
          throw new InvalidSettings("--initial-cluster has duplicate url: " + url);
        });
    members = Collections.unmodifiableMap(copy);
  }

  /// Parses `name=url,name=url`. A name that occurs twice gets both URLs. Empty parts are skipped.
  ///
  /// @throws InvalidSettings if the text does not have this form
  public static InitialCluster parse(String text, String token) {
    Map<String, List<HttpUrl>> members = new LinkedHashMap<>();
    for (String pair : Urls.parts(text)) {
      int equals = pair.indexOf('=');
      if (equals < 1 || equals == pair.length() - 1) {
        throw new InvalidSettings("--initial-cluster wants name=url, not \"" + pair + "\"");
      }
      members
          .computeIfAbsent(pair.substring(0, equals).strip(), _ -> new ArrayList<>())
          .addAll(Urls.parseForPeers("--initial-cluster", pair.substring(equals + 1)));
    }
    return new InitialCluster(members, token);
  }

  /// These members and another one, unless they have one of its name.
  public InitialCluster including(String name, List<HttpUrl> urls) {
    var all = new LinkedHashMap<>(members);
    all.putIfAbsent(name, urls);
    return new InitialCluster(all, token, origin, identity);
  }

  /// The id of the member with this name.
  ///
  /// @throws InvalidSettings if there is no such member
  public MemberId memberId(String name) {
    StringBuilder hashed = new StringBuilder();
    urls(name).forEach(hashed::append);
    return new MemberId(first8Bytes(hashed.append(token).toString().getBytes(UTF_8)));
  }

  /// The names of the members, in the order of their ids.
  public SortedMap<MemberId, String> namesById() {
    SortedMap<MemberId, String> names = new TreeMap<>();
    members.keySet().forEach(name -> names.put(memberId(name), name));
    return names;
  }

  /// The members with which this one starts, if neither its log nor its store names others.
  public Membership membership() {
    if (identity != null && identity.members() != null) {
      return identity.members();
    }
    Map<MemberId, List<String>> urls = new TreeMap<>();
    members.forEach(
        (name, each) -> urls.put(memberId(name), each.stream().map(HttpUrl::text).toList()));
    return new Membership(List.copyOf(urls.keySet()), List.of(), Set.of(), urls);
  }

  /// The id of the cluster, an unsigned number.
  public long clusterId() {
    return identity == null ? computedClusterId() : identity.clusterId();
  }

  private long computedClusterId() {
    return clusterIdOf(namesById().keySet(), origin);
  }

  /// The id of a cluster that begins with these members, in the order of their ids.
  public static long clusterIdOf(Collection<MemberId> members, long origin) {
    ByteBuffer ids = ByteBuffer.allocate((members.size() + (origin == 0 ? 0 : 1)) * Long.BYTES);
    members.forEach(id -> ids.putLong(id.value()));
    if (origin != 0) {
      ids.putLong(origin);
    }
    return first8Bytes(ids.array());
  }

  /// The peer URLs of the member with this name.
  ///
  /// @throws InvalidSettings if there is no such member
  public List<HttpUrl> urls(String name) {
    List<HttpUrl> urls = members.get(name);
    if (urls == null) {
      throw new InvalidSettings(
          "--initial-cluster has no member of this --name: \"%s\"; it has %s"
              .formatted(name, members.keySet()));
    }
    return urls;
  }

  private static long first8Bytes(byte[] hashed) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(hashed)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-1", e);
    }
  }
}
