package sampo.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import process.fixture.Ports;

/// The effect of `sampo-cluster.conf` on a Pekko cluster. No member runs here, so this class also
/// finds a part of Pekko that waits for one.
@Tag("slow")
@Timeout(180)
final class IncludedFileTest {

  private static final String STRATEGY = "pekko.cluster.split-brain-resolver.active-strategy = ";

  private static final String INCLUDED =
      """
      include required(classpath("sampo-cluster.conf"))
      sampo.cluster { members.m1 = "127.0.0.1:%d", name = client }
      """
          .formatted(Ports.free());

  private static final String PLAIN =
      """
      pekko.actor.provider = cluster
      pekko.cluster.downing-provider-class = org.apache.pekko.cluster.sbr.SplitBrainResolverProvider
      """;

  private record Ping(ActorRef<String> replyTo) {}

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> node.getWhenTerminated().toCompletableFuture().join());
  }

  private ActorSystem<Void> node(String settings) {
    var text =
        """

        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        pekko.cluster.jmx.enabled = off
        pekko.cluster.failure-detector.acceptable-heartbeat-pause = 60 s
        """;
    var config =
        ConfigFactory.parseString(settings + text)
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();
    nodes.add(ActorSystem.create(Behaviors.empty(), "shop", config));
    return nodes.getLast();
  }

  private static boolean isUp(ActorSystem<Void> node) {
    return Cluster.get(node).selfMember().status().equals(MemberStatus.up());
  }

  private static String settingsOf(String kind) {
    return switch (kind) {
      case "included" -> INCLUDED;
      case "included, keep-oldest" -> INCLUDED + STRATEGY + "keep-oldest";
      case "plain" -> PLAIN;
      case "0.6.0" ->
          PLAIN
              + STRATEGY
              + """
              lease-majority
              pekko.cluster.split-brain-resolver.lease-majority.lease-implementation =
                pekko.coordination.lease.sampo-resolver
              sampo.client.contact-points = ["127.0.0.1:%d"]
              """
                  .formatted(Ports.free());
      default -> throw new IllegalArgumentException(kind);
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          plain    | included              | true
          included | plain                 | true
          0.6.0    | included              | true
          included | 0.6.0                 | true
          included | included, keep-oldest | false
          """)
  void aNodeJoinsARunningCluster(String running, String joining, boolean joins) {
    var first = node(settingsOf(running));
    Cluster.get(first).join(first.address());
    await().until(() -> isUp(first));
    var second = node(settingsOf(joining));

    Cluster.get(second).joinSeedNodes(List.of(first.address()));

    await().until(() -> isUp(second) || second.getWhenTerminated().toCompletableFuture().isDone());
    assertThat(isUp(second)).isEqualTo(joins);
  }

  @Test
  void eachDataCenterHasShardingWhileNoMemberServes() {
    var type = EntityTypeKey.create(Ping.class, "Cart");
    for (String center : List.of("east", "west")) {
      var node = node(INCLUDED + "pekko.cluster.multi-data-center.self-data-center = " + center);
      Cluster.get(node).join(nodes.getFirst().address());
      await().until(() -> isUp(node));
      var answering =
          Behaviors.<Ping>receiveMessage(ping -> {
            ping.replyTo().tell(center);
            return Behaviors.same();
          });
      ClusterSharding.get(node).init(Entity.of(type, _ -> answering));

      var cart = ClusterSharding.get(node).entityRefFor(type, "1");
      assertThat(cart.ask(Ping::new, Duration.ofSeconds(60)).toCompletableFuture().join())
          .isEqualTo(center);
    }
  }

  @ParameterizedTest
  @CsvSource({"1 ms, '', 1", "1 ms, pekko.coordination.lease.sampo, 0", "off, '', 0", "7 s, '', 0"})
  void aMarginThatReliesOnLeasesWarnsWithoutThem(String margin, String lease, int warnings) {
    var logger = (Logger) LoggerFactory.getLogger(SampoCluster.class);
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    logger.addAppender(log);
    try {
      node(
          INCLUDED
              + "pekko.cluster { down-removal-margin = %s, singleton.use-lease = \"%s\""
                  .formatted(margin, lease)
              + ", sharding.use-lease = \"%s\" }".formatted(lease));
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .filteredOn(line -> line.getMessage().contains("down-removal-margin"))
        .hasSize(warnings);
  }
}
