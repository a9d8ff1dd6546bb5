package sampo.tls;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Text around a secret is no secret, and each real secret keeps its keys.
final class SecretLinesTest {

  private static final String SECRET = "0123456789abcdef".repeat(4);

  @TempDir private Path directory;

  static Stream<String> comments() {
    return Stream.of(
        "# the peer secret of the production cluster",
        "; the peer secret of the production cluster",
        "// the peer secret of the production cluster",
        "<!-- the peer secret of the production cluster -->",
        "/*\nthe peer secret of the production cluster\n*/",
        "<!--\n" + "1e".repeat(32) + "\n-->",
        "#the_peer_secret_of_the_production_cluster",
        "# short",
        "#".repeat(40),
        "-".repeat(40),
        "=-".repeat(20),
        "─".repeat(40),
        "============ peer secret ============",
        "-----BEGIN SAMPO PEER SECRET FILE-----",
        "-----BEGIN CERTIFICATE-----\n" + "MIIB1x".repeat(8) + "\n-----END CERTIFICATE-----",
        "Managed by Puppet; local changes get lost",
        "changeme # replace it by the output of openssl",
        "{{ vault_sampo_production_peer_secret }}",
        "${SAMPO_PRODUCTION_CLUSTER_PEER_SECRET}");
  }

  static Stream<String> otherText() {
    return Stream.of(
        "Diese Datei wird zentral verwaltet, bitte nicht ändern",
        "此文件由配置管理系统生成请勿编辑".repeat(3),
        "https://wiki.example/x/3fa9c1b2/sampo-secrets",
        "/etc/ansible/roles/sampo/templates/secret.j2",
        "================SECRET================",
        "commit " + "1e".repeat(20),
        "#" + "1e".repeat(32),
        "//" + "1e".repeat(31),
        "generated_at=2030-01-01T10:41:09.123456+00:00",
        "2030-01-01T10:41:09.123456789+00:00",
        "build-20300101T104109Z-linux-x86_64-17",
        "arn:aws:secretsmanager:eu-west-1:123456789012:secret:production/sampo/cluster/peer-AbC1dE",
        "secret=arn:aws:secretsmanager:eu-west-1:123456789012:secret:peer-AbC1dE",
        "secret_id=123e4567-e89b-12d3-a456-426614174000",
        "id:123e4567-e89b-12d3-a456-426614174000",
        "HOST=ip-10-0-12-34.eu-west-1.compute.internal:2380",
        "deploy@ip-10-0-12-34.eu-west-1.compute.internal",
        "sha256:" + "1e".repeat(32),
        "GIT_COMMIT=" + "1e".repeat(20),
        "1e".repeat(20) + " (git revision of the template)",
        "1e".repeat(32) + "  secret.j2",
        "[peers]");
  }

  private List<String> keys(byte[] content) throws IOException {
    return SharedSecret.ofApplications(Files.write(directory.resolve("secret"), content));
  }

  private List<String> keys(String content) throws IOException {
    return keys(content.getBytes(UTF_8));
  }

  @ParameterizedTest
  @MethodSource({"comments", "otherText"})
  void textBesideASecretIsSkipped(String text) throws IOException {
    var clean = keys(SECRET);
    for (String file : List.of(text + "\n" + SECRET, SECRET + "\n  " + text + "\n")) {
      assertThat(keys(file)).isEqualTo(clean);
      for (var charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
        assertThat(keys(('\uFEFF' + file).getBytes(charset))).isEqualTo(clean);
        assertThat(keys(('\uFEFF' + file.replace("\n", "\r\n")).getBytes(charset)))
            .isEqualTo(clean);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("comments")
  void aCommentAloneIsRejected(String comment) {
    assertThatThrownBy(() -> keys(comment))
        .isInstanceOf(InvalidTls.class)
        .hasMessageContaining("openssl rand");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Seven purple llamas eat my #1 stapler on Tuesdays.",
        "seven-purple-llamas-eat-my-stapler-on-tuesdays",
        "#k7$Qz!p2;Lm9@xW4&vB8*nC1^dF5(hJ3",
        "//8kQz3p2XLm9axW4bvB8cnC1ddF5ehJ3f0Tg6YhU2i=",
        "0123456789abcdef0123456789abcdef # managed by Puppet"
      })
  void anUnusualSecretKeepsItsKeys(String secret) throws IOException {
    String released =
        HexFormat.of().formatHex(SecretKeys.of(secret, "sampo peers 1").publicBytes());
    assertThat(keys(secret)).singleElement().asString().endsWith(released);
    assertThat(keys("# a comment\n" + secret)).isEqualTo(keys(secret));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"secret=", "PEER_SECRET=", "key:", "api-token=", "Password=", "passphrase:"})
  void aSentenceBesideALabelledUuidIsSkipped(String label) throws IOException {
    String secret = label + "123e4567-e89b-12d3-a456-426614174000";
    assertThat(keys(secret + "\nDiese Datei wird zentral verwaltet, bitte nicht anfassen"))
        .isEqualTo(keys(secret));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SECRET=%s", "2030-01-01-%s", "v2:%s", "%s # since commit 3fa9c1"})
  void aLabelledSecretCountsBesideAPlainOne(String form) throws IOException {
    assertThat(keys(SECRET + "\n" + form.formatted("1e".repeat(32)))).hasSize(2);
  }

  @Test
  void theFileOfAnApplicationMayHaveComments() throws IOException {
    String line = keys(SECRET).getFirst();
    var read =
        read("# for the shop, which runs in production\n" + line + " # new", SecretsInUse.none());
    assertThat(read.fingerprints()).as("the secrets of members").isEmpty();
  }

  @Test
  void generatedSecretsAreNoText() {
    var random = new Random(1);
    for (int i = 0; i < 5000; i++) {
      byte[] bytes = new byte[32];
      random.nextBytes(bytes);
      var lines =
          List.of(
              HexFormat.of().formatHex(bytes),
              HexFormat.ofDelimiter(" ").formatHex(bytes),
              Base64.getEncoder().encodeToString(bytes),
              Base64.getUrlEncoder().encodeToString(bytes),
              UUID.nameUUIDFromBytes(bytes).toString());
      assertThat(SecretLines.secrets(lines)).isEqualTo(lines);
      var password = List.of(new String(random.ints(32, '!', '~' + 1).toArray(), 0, 32));
      assertThat(SecretLines.secrets(password)).isEqualTo(password);
    }
  }

  private Contexts read(String content, SecretsInUse inUse) {
    return SharedSecret.contexts(directory, content.getBytes(UTF_8), inUse);
  }

  @Test
  void aPassphraseStaysWhileARandomSecretReplacesIt() {
    String phrase = "seven purple llamas eat my stapler on tuesdays";
    var inUse = SecretsInUse.none();
    var before = read(phrase, inUse);
    assertThat(before.textLines()).isEmpty();
    assertThat(read(phrase + "\n" + SECRET, inUse).fingerprints())
        .hasSize(2)
        .startsWith(before.fingerprints().getFirst());
  }

  @Test
  void theDataOfAReleaseKeepTheirKeysInEachEncoding() {
    for (var charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      byte[] content = ('\uFEFF' + "#".repeat(40) + "\n" + SECRET).getBytes(charset);
      var used = SecretFile.secrets(content, new SecretsInUse(null, _ -> {}));
      assertThat(used).startsWith(new String(content, UTF_8).lines().toArray(String[]::new));
      assertThat(SecretFile.textLines(content, used)).containsExactly(1);
    }
  }
}
