package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sampo.SampoNode;
import sampo.client.SampoClient;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;

/// Tests that use the extension as those of an application do. Only they find a fault in its life
/// cycle. They are `slow` because its member and client always have the default timeouts, in real
/// time.
@Tag("slow")
@Sampo
@Timeout(60)
final class SampoTest {

  private static URI ofTheClass = URI.create("");

  private final URI ofTheTest;

  SampoTest(URI ofTheTest) {
    this.ofTheTest = ofTheTest;
  }

  @BeforeAll
  static void keep(URI member) {
    ofTheClass = member;
  }

  private static long count(SampoClient client, String key) {
    return client.get(key).toCompletableFuture().join().getCount();
  }

  @RepeatedTest(2)
  void aTestBeginsWithoutTheKeysOfTheLastOne(SampoClient client) {
    assertThat(count(client, "a")).isZero();
    client.put("a", "1").toCompletableFuture().join();
    assertThat(count(client, "a")).isOne();
  }

  @Test
  void allTestsHaveOneMember() {
    assertThat(ofTheTest).isEqualTo(ofTheClass);
  }

  @Test
  void otherClientsOfEtcdFindItByItsUrl(URI member, SampoClient client) {
    var bytes = ByteSequence.from("jetcd", StandardCharsets.UTF_8);
    try (var jetcd = Client.builder().endpoints(member).build()) {
      var _ = jetcd.getKVClient().put(bytes, bytes).join();
    }
    assertThat(count(client, "jetcd")).isOne();
  }

  @Test
  void sessionsAreKeptAlive(SampoClient client) {
    var session = client.openSession(Duration.ofSeconds(30)).toCompletableFuture().join();
    assertThat(session.lock("a", Duration.ofSeconds(30)).toCompletableFuture().join().isHeld())
        .isTrue();
    session.close().toCompletableFuture().join();
  }

  @Nested
  final class ANestedClass {

    @BeforeEach
    void put(SampoClient client) {
      client.put("a", "1").toCompletableFuture().join();
    }

    @Test
    void hasTheSameMember(SampoNode member, SampoClient client, URI url) {
      assertThat(url).isEqualTo(ofTheClass);
      assertThat(member.status().leader()).isEqualTo(member.status().self());
      assertThat(count(client, "a")).isOne();
    }
  }

  @Test
  void nothingIsLeftOfAMember() {
    Path folder;
    try (var member = EmbeddedMember.start()) {
      member.deleteKeys();
      folder = member.directory();
      assertThat(folder.resolve("member")).isDirectoryNotContaining("glob:**/reserve");
    }
    assertThat(folder).doesNotExist();
  }

  @Test
  void nothingIsLeftOfAMemberThatCannotStart(URI taken, @TempDir Path data) throws IOException {
    var folder = Files.createDirectory(data.resolve("m1"));
    var clients = HttpUrl.parse(taken.toString());
    var settings =
        EmbeddedMember.settings(folder, clients, List.of(HttpUrl.parse("http://127.0.0.1:1")), 0);
    assertThatThrownBy(() -> EmbeddedMember.start(settings)).isInstanceOf(InvalidSettings.class);
    assertThat(folder).doesNotExist();
  }
}
