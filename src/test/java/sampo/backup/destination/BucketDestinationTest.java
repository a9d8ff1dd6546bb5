package sampo.backup.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.backup.destination.DestinationContract.bytes;
import static sampo.backup.destination.DestinationContract.content;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Ports;
import process.fixture.S3Server;
import sampo.backup.destination.AccessFailure.Kind;
import sampo.backup.destination.FaultyLink.Fault;
import sampo.backup.destination.FaultyLink.Step;
import sampo.tls.TestCa;

/// Buckets of a real S3 server, also over a network that fails.
///
/// This class finds a request that S3 rejects, or a transfer that does not continue after a broken
/// connection.
@Tag("process")
@Tag("slow")
final class BucketDestinationTest implements DestinationContract {

  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(200);

  /// A timeout that a starved machine meets, and whose backoff is short.
  private static final Duration BRISK = Duration.ofSeconds(6);

  private static final byte[] TWO_CHUNKS = bytes(BucketUpload.MIN_CHUNK_BYTES + 1);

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
    destination = location.open(Encryption.NONE);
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

  /// Responds with 503 to the first requests that contain a text, more often than the SDK retries.
  private static Function<String, Step> outageAt(String text) {
    var left = new AtomicInteger(7);
    return head -> head.contains(text) && left.getAndDecrement() > 0 ? Step.UNAVAILABLE : Step.PASS;
  }

  private static void fails(Kind kind, String text, ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(text)
        .isInstanceOfSatisfying(AccessFailure.class, it -> assertThat(it.kind()).isEqualTo(kind));
  }

  @Test
  void anUploadAndADownloadOutlastAnOutage() throws IOException {
    try (var link = new FaultyLink(server.port(), outageAt("partNumber=2"))) {
      at(link.url(), BRISK, Map.of()).write("file", TWO_CHUNKS);
    }
    try (var link =
        new FaultyLink(server.port(), Fault.CUT_RESPONSES, 5_000_000, outageAt("bytes="))) {
      assertThat(Arrays.mismatch(content(at(link.url(), BRISK, Map.of()), "file"), TWO_CHUNKS))
          .isEqualTo(-1);
    }
  }

  @Test
  void retriesEndAfterTheirPeriodWithTheCause() {
    var retries = new Retries(Duration.ofMillis(1));
    var failure = new AccessFailure(Kind.UNAVAILABLE, "503");
    assertThatThrownBy(
            () -> {
              while (true) {
                retries.awaitAfter(failure);
              }
            })
        .isSameAs(failure);
  }

  @Test
  void aCompletionWithoutAResponseCountsOnlyIfItsObjectExists() throws IOException {
    try (var link = atCompletion(Step.LOSE_RESPONSE)) {
      at(link.url(), BRISK, Map.of()).write("file", TWO_CHUNKS);
    }
    assertThat(names("")).containsExactly("file");
    try (var link = atCompletion(Step.DENY)) {
      var denying = at(link.url(), BRISK, Map.of());
      fails(Kind.DENIED, "403", () -> denying.write("file", new byte[TWO_CHUNKS.length]));
    }
  }

  private static FaultyLink atCompletion(Step step) throws IOException {
    return new FaultyLink(
        server.port(), head -> head.matches("(?s)POST \\S+uploadId.*") ? step : Step.PASS);
  }

  @Test
  void aSmallWriteFailsAtOnceWithTheKindAndTheWordsOfTheStore() throws IOException {
    var kinds = Map.of(Step.UNAVAILABLE, Kind.UNAVAILABLE, Step.DENY, Kind.DENIED);
    for (Step step : kinds.keySet()) {
      try (var link = new FaultyLink(server.port(), _ -> step)) {
        var store = at(link.url(), BRISK, Map.of());
        fails(kinds.get(step), "said the store", () -> store.write("file", new byte[0]));
      }
    }
  }

  @Test
  void eachObjectAsksForServerSideEncryptionAndIsDeletedByOneRequest() throws IOException {
    var heads = new CopyOnWriteArrayList<String>();
    try (var link = new FaultyLink(server.port(), head -> heads.add(head) ? Step.PASS : null)) {
      System.setProperty("aws.endpointUrlS3", link.url());
      var store = location.open(Encryption.NONE, new ServerSideEncryption(null, "alias/k"));
      store.write("small", bytes(1));
      store.write("large", TWO_CHUNKS);
      assertThat(heads)
          .filteredOn(head -> head.matches("(?s)(PUT \\S+/small|POST \\S+\\?uploads).*"))
          .hasSize(2)
          .allMatch(head -> head.contains("x-amz-server-side-encryption: aws:kms"))
          .allMatch(head -> head.contains("aws-kms-key-id: alias/k"));
      destination.write("listed.age", bytes(1));
      store.list("listed");
      heads.clear();
      store.delete("small");
      store.delete("listed");
      assertThat(heads).hasSize(2);
    }
    assertThat(names("")).containsExactly("large");
  }

  @Test
  void usesTheProxyOfTheSchemeUnlessTheHostIsExempt() throws IOException {
    var heads = new CopyOnWriteArrayList<String>();
    try (var proxy = new FaultyLink(server.port(), head -> heads.add(head) ? Step.PASS : null)) {
      String url = "http://127.0.0.1:" + server.port();
      at(url, LONG, Map.of("HTTPS_PROXY", proxy.url())).list("");
      at(url, LONG, Map.of("HTTP_PROXY", proxy.url(), "no_proxy", "a, 127.0.0.0/8")).list("");
      assertThat(heads).isEmpty();
      var wrong = at(url, LONG, Map.of("HTTP_PROXY", "socks5://a:secret@127.0.0.1:1"));
      fails(Kind.MISCONFIGURED, "HTTP_PROXY must be http://", () -> wrong.list(""));
      var secure = at("https://127.0.0.1:1", LONG, Map.of("HTTP_PROXY", "socks5://127.0.0.1:1"));
      fails(Kind.MISCONFIGURED, "HTTP_PROXY must be http://", () -> secure.list(""));
      at(url, LONG, Map.of("http_proxy", proxy.url().replace("//", "//a:%40@"))).list("");
      assertThat(heads).singleElement().asString().contains("GET " + url, "Basic YTpA");
    }
  }

  /// The proxy sees the URL, so no name has to resolve.
  @Test
  void theProfileChoosesTheAddressingStyle(@TempDir Path files) throws IOException {
    var heads = new CopyOnWriteArrayList<String>();
    try (var proxy = new FaultyLink(server.port(), head -> heads.add(head) ? Step.DENY : null)) {
      System.clearProperty("aws.endpointUrlS3");
      System.setProperty("aws.configFile", files + "/config");
      for (String style : List.of("path", "virtual", "auto")) {
        Files.writeString(
            files.resolve("config"),
            "[default]\nendpoint_url = http://localhost\ns3 =\n  addressing_style = " + style);
        var variables = Map.of("HTTP_PROXY", proxy.url(), "HTTPS_PROXY", proxy.url());
        var store = new BucketDestination(location, new BucketSettings(variables, LONG));
        fails(Kind.DENIED, "403", () -> store.list(""));
      }
    } finally {
      System.clearProperty("aws.configFile");
    }
    assertThat(heads)
        .map(head -> head.substring(0, head.indexOf('?')).replaceAll("/$", ""))
        .containsExactly(
            "GET http://localhost/backups",
            "GET http://backups.localhost",
            "GET http://backups.localhost");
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
          new FutureTask<Void>(() -> {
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
    assertThatThrownBy(() -> Location.parse("s3://missing/x").open(Encryption.NONE).list(""))
        .hasMessageContaining("s3://missing/x", "404 NoSuchBucket: create the bucket");
    System.setProperty("aws.secretAccessKey", "wrong");
    assertThatThrownBy(() -> location.open(Encryption.NONE).list(""))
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
      var heads = new CopyOnWriteArrayList<String>();
      try (var proxy = new FaultyLink(secure.port(), it -> heads.add(it) ? Step.PASS : null)) {
        var variables = Map.of("AWS_CA_BUNDLE", bundle.toString(), "HTTPS_PROXY", proxy.url());
        assertThat(at(url, LONG, variables).list("")).hasSize(1);
      }
      assertThat(heads).singleElement().asString().startsWith("CONNECT localhost:");
    }
  }
}
