package sampo.cli.move;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.Security;
import sampo.config.HttpUrl;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.tools.client.Connection;
import sampo.tools.client.Dial;
import sampo.tools.client.Login;

/// Asks the etcd of this machine. The kernel has named its sockets, so its certificate is not
/// verified here. The requests need no user where etcd has a way without one, because the machines
/// seldom have the administrator's certificate.
///
/// @param ports first those that serve gRPC
record EtcdClient(List<Port> ports, SSLContext tls, ClientOptions options) {

  private static final int NOT_FOUND = 404;

  String endpoint() {
    var url = ports.getFirst().target();
    return url.secure() ? url.text() : url.address();
  }

  Connection connect(@Nullable Login login) {
    return options.connect(List.of(endpoint()), new Dial(Security.forGrpc(tls), login));
  }

  /// The response of the first port that knows a path; empty if none does.
  ///
  /// @throws IOException if a port that might know it does not respond
  Optional<HttpResponse<String>> get(String path) throws IOException, InterruptedException {
    IOException failure = null;
    for (Port port : ports) {
      try {
        var response = get(port.target(), path, tls);
        if (response.statusCode() != NOT_FOUND) {
          return Optional.of(response);
        }
      } catch (IOException failed) {
        failure = failed;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return Optional.empty();
  }

  private HttpResponse<String> get(HttpUrl url, String path, SSLContext context)
      throws IOException, InterruptedException {
    var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(context);
    try (var http = client.build()) {
      var request = HttpRequest.newBuilder(URI.create(url + path));
      return http.send(request.timeout(options.commandTimeout()).build(), BodyHandlers.ofString());
    }
  }

  /// @throws StatusRuntimeException if the request has failed
  List<Member> members(@Nullable Login login) {
    try (var etcd = connect(login)) {
      var request = MemberListRequest.getDefaultInstance();
      return etcd.at(endpoint(), ClusterGrpc.getMemberListMethod(), request).getMembersList();
    }
  }

  /// The members as the peer port lists them, which needs no user.
  List<Member> membersAtPeerPort(HttpUrl url, SSLContext ofPeers)
      throws IOException, InterruptedException {
    var response = get(url, "/members", ofPeers);
    var members = new ArrayList<Member>();
    try {
      for (var element : JsonParser.parseString(response.body()).getAsJsonArray()) {
        var member = Member.newBuilder();
        var fields = element.getAsJsonObject();
        fields.getAsJsonArray("peerURLs").forEach(one -> member.addPeerURLs(one.getAsString()));
        members.add(member.build());
      }
    } catch (JsonParseException | IllegalStateException other) {
      throw new IOException(url + " has no list of members", other);
    }
    return members;
  }
}
