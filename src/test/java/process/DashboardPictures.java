package process;

import com.google.protobuf.ByteString;
import com.google.protobuf.ByteString.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Browser;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;

/// Makes the pictures of the web page in the documents: `ops/pictures`.
@Tag("process")
final class DashboardPictures {

  private static final Path FOLDER = Path.of(System.getProperty("pictures", "docs/images"));

  private static final List<String> NAMESPACES = List.of("default", "kube-system", "shop");
  private static final List<String> KINDS =
      List.of("pods", "configmaps", "secrets", "deployments", "replicasets", "events");
  private static final List<String> APPS = List.of("cart", "catalog", "checkout", "search");

  private static final int KEYS = 1200;

  /// The time of load that the charts show. The history has a point every ten seconds.
  private static final int POINTS = 12;

  private static final Path BACKUPS =
      Path.of("target", "pictures-" + System.nanoTime()).toAbsolutePath();

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(3)
          .with(
              "--initial-cluster-token=production",
              "--backup-dir=" + BACKUPS,
              "--backup-continuous");

  @RegisterExtension static final Browser browser = new Browser();

  @Test
  void makePictures() throws IOException {
    Files.createDirectories(FOLDER);
    Member leader = cluster.awaitLeader();
    try (var clients = Executors.newScheduledThreadPool(3)) {
      for (var member : cluster.members()) {
        var random = new Random(member.name().hashCode());
        var _ =
            clients.scheduleWithFixedDelay(() -> use(member, random), 0, 20, TimeUnit.MILLISECONDS);
      }
      PageData.awaitReport(
          leader,
          "history",
          "",
          history -> history.getAsJsonObject("series").getAsJsonArray("keys").size() >= POINTS);
      browser.resize(1280, 850, "light");
      browser.open("http://" + leader.endpoint() + "/#cluster");
      browser.awaitMatch("[aria-label='Last backup']", "ago");
      browser.awaitMatch("[aria-label=Keys]", "\\d");
      browser.find(".chart canvas");
      save("dashboard-cluster.png");
      browser.click("Load");
      browser.find(".stages");
      browser.find(".chart canvas");
      save("dashboard-load.png");
    }
  }

  private static void save(String name) throws IOException {
    Files.write(FOLDER.resolve(name), browser.picture());
  }

  /// Writes an object of an online shop, and reads it a few times.
  private static void use(Member member, Random random) {
    int i = random.nextInt(KEYS);
    var key =
        Bytes.of(
            "/registry/%s/%s/%s-%04x"
                .formatted(
                    KINDS.get(i % KINDS.size()),
                    NAMESPACES.get(i % NAMESPACES.size()),
                    APPS.get(i % APPS.size()),
                    i));
    PageData.put(member, key, value(random));
    for (int reads = 1 + random.nextInt(3); reads > 0; reads--) {
      PageData.value(member, key);
    }
  }

  private static ByteString value(Random random) {
    Output text = ByteString.newOutput();
    for (int i = 200 + random.nextInt(800); i > 0; i--) {
      text.write('a' + random.nextInt(26));
    }
    return text.toByteString();
  }
}
