package sampo.cli;

import java.util.List;
import picocli.CommandLine.Option;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.MemberListRequest;

/// The members that a command asks one by one.
final class Targets {

  /// @param name the endpoint as the user or the member list has it
  /// @param address for a [Connection]
  record Target(String name, String address) {}

  @Option(
      names = "--cluster",
      description = "Use the client URLs of all members in the member list.")
  private boolean all;

  List<Target> of(Connection cluster, ClientOptions options) {
    if (!all) {
      return options.given().stream().map(one -> new Target(one, options.endpoint(one))).toList();
    }
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return cluster.read(ClusterGrpc.getMemberListMethod(), request).getMembersList().stream()
        .flatMap(member -> member.getClientURLsList().stream())
        .map(url -> new Target(url, options.endpoint(url)))
        .toList();
  }
}
