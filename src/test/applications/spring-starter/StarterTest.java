package starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;
import sampo.coordination.FencedLock;
import sampo.coordination.LockLostException;
import sampo.junit.Sampo;
import sampo.junit.TestCluster;

/// The starter with a member. `src/test/sh/samples` adds this class to `samples/spring`, for each
/// version of Spring Boot.
@Sampo
class StarterTest {

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @EnableAutoConfiguration
  static class Application {}

  @BeforeAll
  static void waitAsOtherTestsDo() {
    Awaitility.setDefaultTimeout(Duration.ofSeconds(90));
  }

  private static ConfigurableApplicationContext start(URI member, String... properties) {
    var arguments = new ArrayList<>(List.of(properties));
    arguments.add("--sampo.endpoints=" + member);
    arguments.add("--server.address=127.0.0.1");
    arguments.add("--server.port=0");
    arguments.add("--management.endpoint.health.probes.enabled=true");
    arguments.add("--management.endpoints.web.exposure.include=health,metrics,beans");
    return new SpringApplicationBuilder(Application.class)
        .logStartupInfo(false)
        .run(arguments.toArray(String[]::new));
  }

  private static HttpResponse<String> get(ConfigurableApplicationContext context, String path) {
    var port = context.getEnvironment().getProperty("local.server.port");
    return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) {
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }

  private static int health(ConfigurableApplicationContext context) {
    return get(context, "/actuator/health/sampo").statusCode();
  }

  @Test
  void healthFollowsTheClusterAndLivenessDoesNot(URI member, TestCluster cluster) {
    cluster.stopLeader();
    try (var context = start(member)) {
      for (int outage = 0; outage < 2; outage++) {
        assertThat(health(context)).isEqualTo(503);
        assertThat(get(context, "/actuator/health/liveness").statusCode()).isEqualTo(200);
        cluster.startAll();
        await().until(() -> health(context) == 200);
        cluster.stopLeader();
      }
      var reads = "/actuator/metrics/sampo.client.requests?tag=operation:RANGE&tag=outcome:OK";
      assertThat(get(context, reads).statusCode()).isEqualTo(200);
      assertThat(get(context, "/actuator/beans").body()).contains("sampo.client.SampoClient");
      cluster.startAll();
    }
  }

  @Test
  void eachKeyHasItsOwnLockAndALossIsReported(URI member, TestCluster cluster, SampoClient client) {
    assertThatThrownBy(() -> Class.forName("org.apache.pekko.actor.typed.ActorRef"))
        .as("this application has no Pekko")
        .isInstanceOf(ClassNotFoundException.class);
    try (var context = start(member, "--sampo.lock-prefix=own/", "--sampo.session-ttl=1h")) {
      var locks = context.getBean(LockRegistry.class);
      var lock = (FencedLock) locks.obtain("a/b");
      lock.lock();
      assertThat(lock.fence().key().toStringUtf8()).startsWith("own/a%2Fb/");
      for (var key : List.of("a/b", "a", "a%2Fb", "a/b/c", "")) {
        var other =
            CompletableFuture.supplyAsync(
                () -> locks.obtain(key).tryLock(), task -> new Thread(task).start());
        assertThat(other.join()).as(key).isEqualTo(!key.equals("a/b"));
      }
      var lost = lock.lost();
      cluster.expire(context.getBean(RenewingSession.class));
      lost.toCompletableFuture().join();
      assertThatThrownBy(locks.obtain("a/b")::unlock).isInstanceOf(LockLostException.class);
      locks.obtain("held at the shutdown").lock();
    }
    var left = client.transaction().getAll("own/").run().toCompletableFuture().join();
    assertThat(left.getResponses(0).getResponseRange().getKvsList()).isEmpty();
  }

  @Test
  void healthNeedsAUserButNoPermission(URI member) {
    auth(member, "user/add", "{'name':'root','password':'r'}", "");
    auth(member, "user/grant", "{'user':'root','role':'root'}", "");
    auth(member, "user/add", "{'name':'shop','password':'s'}", "");
    auth(member, "enable", "{}", "");
    try (var right = start(member, "--sampo.user=shop", "--sampo.password=s");
        var wrong = start(member, "--sampo.user=shop", "--sampo.password=x")) {
      await().until(() -> health(right) == 200);
      assertThat(health(wrong)).isEqualTo(503);
    } finally {
      var login = auth(member, "authenticate", "{'name':'root','password':'r'}", "");
      auth(member, "disable", "{}", login.replaceFirst("(?s).*\"token\":\"([^\"]+).*", "$1"));
    }
  }

  private static String auth(URI member, String method, String json, String token) {
    var request =
        HttpRequest.newBuilder(member.resolve("/v3/auth/" + method))
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    var response = send(token.isEmpty() ? request : request.header("Authorization", token));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }
}
