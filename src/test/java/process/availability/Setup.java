package process.availability;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.stream.IntStream;

/// A way to run the application: the lines of its configuration that differ.
enum Setup {
  /// Pekko's resolver with its defaults, and etcd in processes of its own on the first three hosts.
  TWIN,

  /// The lines of docs/guides/pekko-cluster.md.
  SAMPO,

  /// The same, with the leases of singletons, coordinators and shards.
  LEASES,

  /// The lines of that guide, with the last release.
  RELEASED,

  /// A twin that has added those lines, and does not use the members yet.
  ADOPTED;

  static final int MEMBERS = 3;

  boolean usesEtcd() {
    return this == TWIN || this == ADOPTED;
  }

  /// @param hosts those of the members
  String settings(List<String> hosts) {
    String etcd =
        hosts.stream()
            .map("\"http://%s:12379\""::formatted)
            .collect(joining(", ", "sampo.client.endpoints = [", "]\n"));
    String included =
        """
        include required(classpath("sampo-cluster.conf"))
        sampo.cluster { members { %s }, data-dir = data, peer-secret-file = "../secret" }
        """
            .formatted(
                IntStream.range(0, hosts.size())
                    .mapToObj(i -> "m%d = \"%s:2380\"".formatted(i + 1, hosts.get(i)))
                    .collect(joining(", ")));
    return switch (this) {
      case TWIN ->
          etcd
              + """
              pekko.actor.provider = cluster
              pekko.cluster.downing-provider-class =
                org.apache.pekko.cluster.sbr.SplitBrainResolverProvider
              pekko.persistence.state.plugin = pekko.persistence.state.sampo
              pekko.persistence.journal.plugin = pekko.persistence.journal.sampo
              pekko.persistence.snapshot-store.plugin = pekko.persistence.snapshot-store.sampo
              """;
      case SAMPO, RELEASED -> included;
      case LEASES ->
          included
              + """
              pekko.cluster.singleton.use-lease = pekko.coordination.lease.sampo
              pekko.cluster.sharding.use-lease = pekko.coordination.lease.sampo
              """;
      case ADOPTED -> included + etcd;
    };
  }
}
