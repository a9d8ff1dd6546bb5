package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.client.recipes.LeaseKeeper;
import sampo.client.transport.SlowMembers;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.fixture.ManualTime;

/// The lease of a session with the default settings, at members that respond late or never.
final class SlowRenewalTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final long NEVER = Duration.ofDays(1).toMillis();

  private final ManualTime time = new ManualTime();

  @ParameterizedTest
  @ValueSource(longs = {10, 1200, 2000, 2700})
  void aLeaseOutlastsMembersThatAreAllSlow(long millis) {
    assertThat(outlasts(millis)).as("one member").isTrue();
    assertThat(outlasts(millis, millis, millis)).as("three members").isTrue();
  }

  @Test
  void aRenewalDoesNotWaitForSilentMembers() {
    assertThat(outlasts(NEVER, NEVER, 10)).isTrue();
  }

  @Test
  void aLeaseEndsIfNoMemberRespondsInTime() {
    assertThat(outlasts(NEVER, NEVER, NEVER)).isFalse();
    assertThat(outlasts(6000, 6000, 6000)).isFalse();
  }

  /// Whether a lease is still held after ten times its time to live.
  private boolean outlasts(long... millis) {
    var response = LeaseKeepAliveResponse.newBuilder().setTTL(TTL.toSeconds()).build();
    var latencies = Arrays.stream(millis).mapToObj(Duration::ofMillis).toList();
    try (var members = new SlowMembers(time, response.toByteString(), latencies)) {
      var endpoints = new ClientSettings.Endpoints(List.of("http://unused"), null, null, null);
      var settings = ClientSettings.of(members.config()).withEndpoints(endpoints);
      var calls = new ClientCalls(members, settings, members);
      var client = new InnerClient(members.threads(), settings, members, calls, null);
      var keeper = new LeaseKeeper(1, time.nanoTime(), TTL, client);
      keeper.start(TTL);
      time.advance(TTL.multipliedBy(10));
      return !keeper.ended().isDone();
    }
  }
}
