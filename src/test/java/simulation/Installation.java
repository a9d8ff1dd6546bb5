package simulation;

import actors.RoleName;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.config.HttpUrl;
import sampo.config.RestoreSettings;
import sampo.raft.MemberId;

/// The machines of one cluster in a [Life], their network, and their client.
final class Installation {

  /// The ways to set `--backup-dir`.
  enum Locations {
    NONE,
    SHARED,
    SEPARATE
  }

  static final RestoreSettings NO_RESTORE = new RestoreSettings(false, "", "", "", "");
  static final RestoreSettings AUTO_RESTORE = new RestoreSettings(true, "", "", "", "");

  final Life life;
  final LifeChecker checker;
  final LifeClient client;
  final Locations locations;
  final LifeLocation bucket;
  final String domain;

  /// All machines that the cluster has ever had, by address.
  final Map<String, LifeHost> hosts = new LinkedHashMap<>();

  /// The files of `snapshot save`, by name.
  final Map<String, LifeLocation.Backup> files = new LinkedHashMap<>();

  /// One side of a partition.
  final Set<LifeHost> cutOff = new HashSet<>();

  private final boolean isFirst;
  String token;
  RestoreSettings restore = NO_RESTORE;

  private Installation(
      Life life,
      Locations locations,
      LifeLocation bucket,
      String domain,
      String token,
      boolean isFirst) {
    this.life = life;
    this.locations = locations;
    this.bucket = bucket;
    this.domain = domain;
    this.token = token;
    this.isFirst = isFirst;
    this.checker = new LifeChecker(this);
    this.client = new LifeClient(this);
  }

  static Installation first(Life life) {
    var locations = life.oneIn(4) ? Locations.SHARED : life.pick(List.of(Locations.values()));
    life.count("setup", "locations " + locations);
    return new Installation(life, locations, new LifeLocation("s3://b", true), "a", "token", true);
  }

  /// Another installation with the same bucket, in a network of its own.
  Installation another(String otherDomain, String otherToken) {
    return new Installation(life, Locations.SHARED, bucket, otherDomain, otherToken, false);
  }

  LifeHost addHost() {
    int number = hosts.size() + 1;
    var host = new LifeHost(this, number, new MemberId(isFirst ? number : -number));
    hosts.put(host.address, host);
    return host;
  }

  @Nullable LifeLocation newLocation() {
    return switch (locations) {
      case NONE -> null;
      case SHARED -> bucket;
      case SEPARATE -> new LifeLocation("/backups", false);
    };
  }

  /// The machines that exist.
  List<LifeHost> members() {
    return those(_ -> true);
  }

  List<LifeHost> those(Predicate<LifeHost> wanted) {
    return hosts.values().stream().filter(each -> !each.isGone && wanted.test(each)).toList();
  }

  /// The `--initial-cluster` that names all members.
  Map<String, List<HttpUrl>> listOfAll() {
    var all = new LinkedHashMap<String, List<HttpUrl>>();
    members().forEach(each -> all.put(each.name, List.of(each.url)));
    return all;
  }

  Stream<LifeLocation> allLocations() {
    return members().stream().map(each -> each.location).filter(Objects::nonNull).distinct();
  }

  Optional<LifeMember> leader() {
    return members().stream()
        .map(each -> each.member)
        .filter(each -> each != null && each.status.role() == RoleName.LEADER)
        .max(Comparator.comparingLong(each -> each.directory.revision));
  }

  /// Runs a task at another machine after the delay of the network, unless the two are cut off.
  void send(LifeHost from, String address, Consumer<LifeHost> arrival) {
    LifeHost to = hosts.get(address);
    if (to != null && to != from && cutOff.contains(from) == cutOff.contains(to)) {
      to.after(from.latency + to.latency, () -> arrival.accept(to));
    }
  }
}
