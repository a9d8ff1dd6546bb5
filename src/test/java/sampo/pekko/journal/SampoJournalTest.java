package sampo.pekko.journal;

import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import sampo.client.SampoClient;
import sampo.junit.Sampo;

/// The journal on a member of Sampo, over Pekko remoting.
@Sampo
final class SampoJournalTest extends JournalRules {

  @BeforeAll
  void start(SampoClient client) {
    var peerUrl =
        await()
            .atMost(Duration.ofSeconds(120))
            .pollDelay(Duration.ZERO)
            .ignoreExceptions()
            .until(
                () -> JournalApplication.get(client.members()).getMembers(0).getPeerURLs(0),
                url -> !url.isEmpty());
    connect(Map.of("sampo.client.contact-points", List.of(URI.create(peerUrl).getAuthority())));
  }
}
