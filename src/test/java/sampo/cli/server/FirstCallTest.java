package sampo.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Folders;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.RangeRequest;

@Tag("process")
final class FirstCallTest {

  @Test
  void theFirstCallRunsATransactionThatChangesNothing() throws Exception {
    Path folder = Folders.create("FirstCall-");
    int port = Ports.free();
    var flags = new MemberFlags("m1", folder.resolve("m1"), port, Ports.free(), "", List.of());
    var words = flags.inCluster("m1=" + flags.peerUrl()).words();
    try (var member = SampoNode.start(Flags.parse(words.toArray(String[]::new)))) {
      FirstCall.make(new InetSocketAddress("127.0.0.1", port));
      assertThat(metrics(port))
          .containsPattern(
              "grpc_server_handled_total\\{grpc_code=\"OK\",grpc_method=\"Txn\".* 1\n");
      var everything = RangeRequest.newBuilder().setKey(zero()).setRangeEnd(zero()).build();
      var found = member.kv().range(everything).join();
      assertThat(found.getCount()).isZero();
      assertThat(found.getHeader().getRevision()).isEqualTo(1);
    } finally {
      Folders.delete(folder);
    }
  }

  private static ByteString zero() {
    return ByteString.copyFrom(new byte[1]);
  }

  private static String metrics(int port) throws IOException, InterruptedException {
    try (var client = HttpClient.newHttpClient()) {
      var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"));
      return client.send(request.build(), BodyHandlers.ofString()).body();
    }
  }
}
