package starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import sampo.client.Codec;
import sampo.client.KeySpace;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;
import sampo.coordination.Leader;
import sampo.coordination.LeaderLatch;
import sampo.junit.Sampo;
import sampo.junit.TestCluster;

/// The life cycle of latches, the meters of locks, and the tools that reflect on the client.
@Sampo
public class ConventionsTest {

  private static final Duration LONG = Duration.ofSeconds(90);

  @EnableAutoConfiguration
  public static class Application {
    public static void main(String[] arguments) {
      start(URI.create("http://127.0.0.1:1"));
    }

    @Bean
    KeySpace<String, Long> stock(SampoClient client) {
      return client.keySpace("stock/", Codec.UTF8, Codec.LONG);
    }

    @Bean
    Job job(LeaderLatch latch) {
      return new Job(latch);
    }

    @Bean
    LeaderLatch latch(RenewingSession session) {
      return session.leaderLatch("leaders/conventions", "me");
    }
  }

  private static ConfigurableApplicationContext start(URI member) {
    return new SpringApplicationBuilder(Application.class)
        .web(WebApplicationType.NONE)
        .logStartupInfo(false)
        .run("--sampo.endpoints=" + member);
  }

  @Test
  void aLatchStandsWhileItsContextRuns(URI member, TestCluster cluster, SampoClient client) {
    try (var context = start(member)) {
      var latch = context.getBean(LeaderLatch.class);
      var meters = context.getBean(MeterRegistry.class);
      await().atMost(LONG).until(latch::isLeader);
      assertThat(meters.get("sampo.client.locks.held").gauge().value()).isOne();
      context.stop();
      assertThat(leader(client)).isEmpty();
      context.start();
      await().atMost(LONG).until(latch::isLeader);
      var lost = meters.get("sampo.client.locks.lost").functionCounter();
      assertThat(lost.count()).isZero();
      cluster.expire(context.getBean(RenewingSession.class));
      await().atMost(LONG).until(() -> lost.count() == 1);
    }
  }

  /// Stands beside the latch of the application, as a job that it guards does.
  public static class Job implements DisposableBean {
    private final LeaderLatch latch;
    boolean wasLeaderAtItsEnd;

    Job(LeaderLatch latch) {
      this.latch = latch;
    }

    @Override
    public void destroy() {
      wasLeaderAtItsEnd = latch.isLeader();
    }
  }

  @Test
  void aLatchLeadsUntilTheJobsOfAClosingContextHaveEnded(URI member) {
    Job job;
    try (var context = start(member)) {
      job = context.getBean(Job.class);
      await().atMost(LONG).until(job.latch::isLeader);
    }
    assertThat(job.wasLeaderAtItsEnd).isTrue();
  }

  /// Of two candidates, the one that stands first leads.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLatchCanWaitForTheStartup(boolean waits, URI member, SampoClient client) {
    try (var rival = client.session(LONG)) {
      SmartInitializingSingleton late =
          () -> {
            if (!waits) {
              await().atMost(LONG).until(() -> leader(client).isPresent());
            }
            rival.leaderLatch("leaders/conventions", "rival");
            await().atMost(LONG).until(() -> leader(client).isPresent());
          };
      var application =
          new SpringApplicationBuilder(Application.class)
              .web(WebApplicationType.NONE)
              .logStartupInfo(false)
              .initializers((GenericApplicationContext context) ->
                  context.registerBean(SmartInitializingSingleton.class, () -> late));
      try (var context =
          application.run(
              "--sampo.endpoints=" + member, "--sampo.latches-wait-for-startup=" + waits)) {
        assertThat(leader(client)).contains(waits ? "rival" : "me");
        rival.pauseLatches();
        await().atMost(LONG).until(context.getBean(LeaderLatch.class)::isLeader);
      }
    }
  }

  private static Optional<String> leader(SampoClient client) {
    return client.leader("leaders/conventions").toCompletableFuture().join().map(Leader::value);
  }

  @Test
  void processAotSucceeds(@TempDir Path out) throws Exception {
    var sources = out.resolve("sources");
    SpringApplicationAotProcessor.main(
        new String[] {
          Application.class.getName(), sources + "", out + "/resources", out + "/classes", "a", "b"
        });
    assertThat(Files.list(sources.resolve("sampo/spring")).toList()).isNotEmpty();
  }

  @Test
  void aKeySpaceCanBeAMock() {
    KeySpace<String, Long> stock = mock();
    when(stock.get("bread")).thenReturn(CompletableFuture.completedStage(Optional.of(7L)));
    assertThat(stock.get("bread").toCompletableFuture().join()).contains(7L);
  }
}
