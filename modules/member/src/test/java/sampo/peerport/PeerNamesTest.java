package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.fixture.ManualTime;

/// The test is the resolver, and decides when and how each lookup ends.
final class PeerNamesTest {

  private static final InetAddress OLD = InetAddress.ofLiteral("127.0.0.2");
  private static final InetAddress NEW = InetAddress.ofLiteral("127.0.0.3");

  private final ManualTime time = new ManualTime();
  private final List<CompletableFuture<List<InetAddress>>> lookups = new ArrayList<>();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final PeerNames names =
      new PeerNames(
          _ -> {
            lookups.add(new CompletableFuture<>());
            return lookups.getLast();
          },
          time,
          Runnable::run);

  @BeforeEach
  void resolveOnce() {
    var _ = names.resolve("m");
    respond(OLD);
  }

  @Test
  void aNewAddressIsUsedAtOnce() {
    var addresses = names.resolve("m");
    respond(NEW);
    assertThat(addresses.resultNow().all()).containsExactly(NEW);
  }

  @Test
  void aNameThatHasNeverResolvedWaitsForItsLookup() {
    var addresses = names.resolve("other");
    time.advance(PeerNames.WAIT);
    assertThat(addresses).isNotDone();
    failLookup();
    assertThat(addresses).isCompletedExceptionally();
  }

  @Test
  void aResolverThatHangsIsAskedOnceAndItsLateResponseCounts() {
    for (int i = 0; i < 3; i++) {
      assertThat(withoutResponse().all()).containsExactly(OLD);
    }
    assertThat(lookups).hasSize(2);
    respond(NEW);
    assertThat(withoutResponse().all()).containsExactly(NEW);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aConnectionToTheLastAddressEndsOnlyIfTheNameHasLostIt(boolean stays) {
    var addresses = names.resolve("m");
    failLookup();
    assertThat(addresses.resultNow().all()).containsExactly(OLD);
    addresses.resultNow().dialing().accept(channel, OLD);
    failLookup();
    time.advance(PeerNames.WAIT);
    assertThat(channel.isOpen()).isTrue();
    respond(NEW, stays ? OLD : NEW);
    assertThat(channel.isOpen()).isEqualTo(stays);
    assertThat(time.timers()).isZero();
  }

  @Test
  void lookupsEndWithTheirConnection() {
    withoutResponse().dialing().accept(channel, OLD);
    var _ = channel.close();
    failLookup();
    time.advance(PeerNames.WAIT);
    assertThat(lookups).hasSize(2);
  }

  private PeerNames.Addresses withoutResponse() {
    var addresses = names.resolve("m");
    time.advance(PeerNames.WAIT);
    return addresses.resultNow();
  }

  private void respond(InetAddress... addresses) {
    lookups.getLast().complete(List.of(addresses));
  }

  private void failLookup() {
    lookups.getLast().completeExceptionally(new UnknownHostException());
  }
}
