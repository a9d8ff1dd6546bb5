package sampo.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.destination.DestinationContract.bytes;
import static sampo.destination.DestinationContract.content;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Ports;
import process.fixture.S3Server;
import sampo.destination.FaultyLink.Fault;
import sampo.tls.TestCa;

/// Buckets of a real S3 server, also over a network that fails.
@Tag("process")
@Tag("slow")
final class BucketDestinationTest implements DestinationContract {

  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(200);

  @TempDir static Path directory;
  private static S3Server server;

  private Location.Bucket location;
  private Destination destination;

  @BeforeEach
  void open(TestInfo test) throws IOException {
    if (server == null) {
      server = new S3Server(directory.resolve("s3"));
      Path many = Files.createDirectory(server.bucket().resolve("listsMoreThanOnePage"));
      for (int i = 0; i < 1_001; i++) {
        Files.createFile(many.resolve("f" + i));
      }
    }
    server.useDefaults();
    location = new Location.Bucket(S3Server.BUCKET, test.getTestMethod().get().getName() + "/");
    destination = location.open();
    // The first request fixes the endpoint, before a test changes the property.
    destination.delete("nothing");
  }

  @AfterEach
  void close() throws IOException {
    if (destination != null) {
      destination.close();
    }
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  @Override
  public Destination destination() {
    return destination;
  }

  private Destination at(String url, Duration timeout, Map<String, String> environment) {
    System.setProperty("aws.endpointUrlS3", url);
    return new BucketDestination(location, new BucketSettings(environment, timeout));
  }

  @Test
  void listsMoreThanOnePage() throws IOException {
    assertThat(names("f")).hasSize(1_001).doesNotHaveDuplicates();
  }

  @Test
  void aDownloadContinuesAfterBrokenConnections() throws IOException {
    destination.write("file", bytes(1_000_000));
    try (var link = new FaultyLink(server.port(), Fault.CUT_RESPONSES, 150_000)) {
      assertThat(content(at(link.url(), LONG, Map.of()), "file")).isEqualTo(bytes(1_000_000));
    }
  }

  @Test
  void aDownloadDoesNotMixTwoVersions() throws IOException {
    destination.write("file", bytes(1_000_000));
    try (var link = new FaultyLink(server.port(), Fault.CUT_RESPONSES, 150_000);
        var in = at(link.url(), LONG, Map.of()).read("file")) {
      destination.write("file", new byte[1_000_000]);
      assertThatThrownBy(in::readAllBytes).hasMessageContaining("replaced while it was read");
    }
  }

  @Test
  void bytesThatChangeOnTheirWayAreNotStored() throws IOException {
    for (int size : new int[] {100_000, BucketUpload.MIN_CHUNK_BYTES + 1}) {
      try (var link = new FaultyLink(server.port(), Fault.CORRUPT_REQUESTS, 50_000)) {
        assertThatThrownBy(() -> at(link.url(), LONG, Map.of()).write("file", new byte[size]))
            .hasMessageContaining("BadDigest");
      }
    }
    assertThat(names("")).isEmpty();
  }

  @Test
  void aStoreThatStopsReadingOrRespondingCausesATimeout() throws IOException {
    for (Fault fault : new Fault[] {Fault.STALL_REQUESTS, Fault.STALL_RESPONSES}) {
      try (var link = new FaultyLink(server.port(), fault, 0)) {
        byte[] chunk = new byte[BucketUpload.MIN_CHUNK_BYTES];
        assertThatThrownBy(() -> at(link.url(), SHORT, Map.of()).write("file", chunk))
            .hasMessageStartingWith("cannot write " + location + "/file: ")
            .hasMessageFindingMatch("no response within|timed out");
      }
    }
  }

  @Test
  void anInterruptEndsAStalledUpload() throws Exception {
    try (var link = new FaultyLink(server.port(), Fault.STALL_REQUESTS, 50_000)) {
      var upload = at(link.url(), Duration.ofHours(1), Map.of()).create("file", 0);
      upload.write(new byte[BucketUpload.MIN_CHUNK_BYTES]);
      var task =
          new FutureTask<Void>(
              () -> {
                upload.commit();
                return null;
              });
      Thread writer = Thread.ofPlatform().daemon().start(task);
      link.awaitFault();
      writer.interrupt();
      assertThat(task)
          .failsWithin(LONG)
          .withThrowableThat()
          .withCauseInstanceOf(InterruptedIOException.class);
    }
  }

  @Test
  void failuresSayWhatToDo() {
    assertThatThrownBy(() -> Location.parse("s3://missing/x").open().list(""))
        .hasMessageContaining("s3://missing/x", "404 NoSuchBucket: create the bucket");
    System.setProperty("aws.secretAccessKey", "wrong");
    assertThatThrownBy(() -> location.open().list(""))
        .hasMessageContaining("403 SignatureDoesNotMatch: check AWS_ACCESS_KEY_ID");
    assertThatThrownBy(() -> at("http://127.0.0.1:" + Ports.free(), LONG, Map.of()).list(""))
        .hasMessageContaining("Connection refused", "check AWS_ENDPOINT_URL");
    assertThatThrownBy(() -> at("127.0.0.1:" + server.port(), LONG, Map.of()).list(""))
        .hasMessageContaining("AWS_ENDPOINT_URL must be http://HOST");
  }

  @Test
  void trustsAPrivateCaOnlyThroughItsBundle(@TempDir Path files) throws IOException {
    var ca = new TestCa("store");
    ca.issue("s3").write(files, "s3");
    Path bundle = Files.writeString(files.resolve("ca.pem"), ca.pem());
    try (var secure =
        new S3Server(files, "--cert=" + files + "/s3.pem", "--key=" + files + "/s3-key8.pem")) {
      String url = "https://localhost:" + secure.port();
      assertThatThrownBy(() -> at(url, LONG, Map.of()).list(""))
          .hasMessageContaining("check AWS_ENDPOINT_URL and AWS_CA_BUNDLE");
      var trusting = at(url, LONG, Map.of("AWS_CA_BUNDLE", bundle.toString()));
      trusting.write("file", bytes(100));
      assertThat(content(trusting, "file")).isEqualTo(bytes(100));
    }
  }
}
