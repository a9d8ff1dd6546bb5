package sampo.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import sampo.cli.text.GoText;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberAddResponse;
import sampo.tools.client.Dial;
import sampo.tools.client.Endpoint;
import sampo.tools.client.PortProtocol;

/// A member that was added to a cluster, and the settings that it needs at startup.
record NewMember(String name, MemberAddRequest request, MemberAddResponse response) {

  /// The lines of etcdctl, which scripts evaluate.
  List<String> variables() {
    return List.of(
        "ETCD_NAME=" + GoText.quoted(name),
        "ETCD_INITIAL_CLUSTER=" + GoText.quoted(initialCluster(Member::getName)),
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=" + GoText.quoted(peerUrls()),
        "ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
  }

  /// The command that starts the member, with placeholders for what only the operator knows.
  String command() {
    var lines = new ArrayList<String>();
    lines.add(
        "  sampo server --name=%1$s --data-dir=%1$s.data --initial-cluster-state=existing"
            .formatted(name));
    lines.add("--initial-cluster=" + initialCluster(MemberChange::name));
    lines.add("--listen-peer-urls=%1$s --initial-advertise-peer-urls=%1$s".formatted(peerUrls()));
    lines.add("--listen-client-urls=CLIENT-URL --advertise-client-urls=CLIENT-URL");
    var started =
        response.getMembersList().stream().filter(one -> one.getClientURLsCount() > 0).toList();
    if (started.stream().anyMatch(one -> Dial.isSecure(one.getClientURLs(0)))) {
      lines.add("--cert-file=PEM --key-file=PEM");
    }
    if (Dial.isSecure(peerUrls())) {
      lines.add("--peer-cert-file=PEM --peer-key-file=PEM --peer-trusted-ca-file=PEM");
    } else if (mayShareSecret(started)) {
      lines.add("--peer-secret-file=SECRET-FILE-OF-THE-OTHERS");
    }
    return String.join(" \\\n    ", lines);
  }

  /// No request reveals `--peer-secret-file`, but with it a peer port speaks TLS although its URL
  /// has `http`. If no peer port can be reached, a superfluous flag is the smaller harm.
  private static boolean mayShareSecret(List<Member> members) {
    return members.stream()
        .map(member -> member.getPeerURLs(0))
        .filter(url -> url.startsWith("http://"))
        .map(url -> PortProtocol.at(Endpoint.parse(url, false).address()))
        .filter(protocol -> protocol != PortProtocol.NO_RESPONSE)
        .findFirst()
        .map(protocol -> protocol != PortProtocol.OTHER && protocol != PortProtocol.GRPC)
        .orElse(true);
  }

  private String peerUrls() {
    return String.join(",", request.getPeerURLsList());
  }

  private String initialCluster(Function<Member, String> nameOfOther) {
    return response.getMembersList().stream()
        .flatMap(member -> {
          var named =
              member.getID() == response.getMember().getID() ? name : nameOfOther.apply(member);
          return member.getPeerURLsList().stream().map(url -> named + "=" + url);
        })
        .collect(Collectors.joining(","));
  }
}
