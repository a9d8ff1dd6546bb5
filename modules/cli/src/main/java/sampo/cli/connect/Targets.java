package sampo.cli.connect;

import java.util.List;
import picocli.CommandLine.Option;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.tools.client.Connection;

/// The members that a command asks one by one.
public final class Targets {

  /// @param name the endpoint as the user or the member list has it
  /// @param address for a [Connection]
  public record Target(String name, String address) {}

  @Option(
      names = "--cluster",
      description = "Use the client URLs of all members in the member list.")
  private boolean all;

  public List<Target> of(Connection cluster, ClientOptions options) {
    return of(cluster, options, true);
  }

  /// As [#of], but a member without a leader lists the members that it knows.
  public List<Target> allowingStale(Connection cluster, ClientOptions options) {
    var status = StatusRequest.getDefaultInstance();
    boolean hasLeader =
        all && cluster.read(MaintenanceGrpc.getStatusMethod(), status).getLeader() != 0;
    return of(cluster, options, hasLeader);
  }

  private List<Target> of(Connection cluster, ClientOptions options, boolean linearizable) {
    if (!all) {
      return options.given().stream().map(one -> new Target(one, options.endpoint(one))).toList();
    }
    var request = MemberListRequest.newBuilder().setLinearizable(linearizable).build();
    return cluster.read(ClusterGrpc.getMemberListMethod(), request).getMembersList().stream()
        .flatMap(member -> member.getClientURLsList().stream())
        .map(url -> new Target(url, options.endpoint(url)))
        .toList();
  }
}
