package fuzz;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import process.fixture.Member;
import sampo.api.gateway.Gateway;
import sampo.api.http.Request;
import sampo.memory.ClientMemory;
import sampo.service.request.Permissions;

/// The JSON bodies of unary calls. The first byte of an input chooses the path.
final class JsonBodies implements Target.Reader {

  static final List<String> PATHS =
      List.of(
          "/v3/kv/txn",
          "/v3/kv/range",
          "/v3/kv/put",
          "/v3/kv/deleterange",
          "/v3/kv/compaction",
          "/v3/lease/grant",
          "/v3/lease/timetolive",
          "/v3/maintenance/alarm",
          "/v3/auth/user/add",
          "/v3/auth/role/grant",
          "/v3/cluster/member/add",
          "/v3/election/proclaim");

  private final Gateway gateway =
      new Gateway(
          new EmptyAnswers(), Runnable::run, 4 << 20, ClientMemory.unlimited(), Permissions.open());

  @Override
  public void read(byte[] input) throws Exception {
    if (input.length == 0) {
      return;
    }
    var path = PATHS.get((input[0] & 0xff) % PATHS.size());
    var body = Arrays.copyOfRange(input, 1, input.length);
    var request =
        new Request(HttpMethod.POST, path, Map.of(), new DefaultHttpHeaders(), body, null);
    var response =
        gateway
            .answer(request)
            .toCompletableFuture()
            .get(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    Failures.refuseUnforeseen(response.body().toString(StandardCharsets.UTF_8), input);
  }
}
