package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.InvalidSettings;
import sampo.config.Settings;

/// A configuration file gives the same settings however an editor, a shell or a template has
/// written it, or a message that names the place and the cause.
final class SavedConfigurationTest {

  private static final String CLEAN =
      """
      # a member
      name: 'm1'
      data-dir: "data/m\\u0031"
      initial-cluster: m1=http://127.0.0.1:42001
      initial-advertise-peer-urls: http://127.0.0.1:42001
      listen-peer-urls: http://127.0.0.1:42001
      heartbeat-interval: 200 # ms
      cors: [a, b]
      peer-transport-security:
        auto-tls: true
      """;

  @TempDir private Path folder;

  private record Variant(String name, UnaryOperator<String> text, Charset charset) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static Variant written(String name, UnaryOperator<String> text) {
    return new Variant(name, text, StandardCharsets.UTF_8);
  }

  private static Variant[] variants() {
    return new Variant[] {
      written("UTF-8 with a byte order mark", text -> "\uFEFF" + text),
      new Variant("UTF-16 LE", text -> "\uFEFF" + text, StandardCharsets.UTF_16LE),
      new Variant("UTF-16 BE", text -> "\uFEFF" + text, StandardCharsets.UTF_16BE),
      new Variant("UTF-16 LE without mark", text -> text, StandardCharsets.UTF_16LE),
      written("Windows line ends", text -> text.replace("\n", "\r\n")),
      written("old Mac line ends", text -> text.replace("\n", "\r")),
      written("no last line end", String::strip),
      written("blanks at line ends", text -> text.replace("\n", " \t \n")),
      written("tabs after colons", text -> text.replaceAll("(?m): (?!//)", ":\t")),
      written("tabs before comments", text -> text.replace(" # ms", "\t# it's the ms")),
      written("tabs in lists", text -> text.replace("[a, b]", "[\ta,\tb\t]")),
      written("empty lines", text -> text.replace("\n", "\n\n\t\n")),
      written("other letter case", text -> text.replace("heartbeat", "Heartbeat")),
      written("a key twice", text -> "heartbeat-interval: 100\n" + text),
      written("a second document", text -> "---\n" + text + "---\nname: other\n"),
      written(
          "values with names",
          text ->
              "x: &interval 200\ndefaults: &all\n  cors: 'a,b'\n<<: *all\n"
                  + text.replace("200 # ms", "*interval").replace("cors: [a, b]\n", "")),
      written("an empty part of a list", text -> text.replace("[a, b]", "'a, ,b,'")),
      written("a comma at the end", text -> text.replace(":42001\n", ":42001,\n")),
    };
  }

  private Configuration read(String text, Charset charset) throws IOException {
    Path file = Files.write(folder.resolve("etcd.yml"), text.getBytes(charset));
    return Configuration.parse("--config-file=" + file);
  }

  private Settings read(String text) throws IOException {
    return read(text, StandardCharsets.UTF_8).settings();
  }

  @ParameterizedTest
  @MethodSource("variants")
  void theSettingsAreThoseOfTheCleanFile(Variant variant) throws IOException {
    assertThat(read(variant.text.apply(CLEAN), variant.charset).settings()).isEqualTo(read(CLEAN));
  }

  /// Tabs indent most JSON files. YAML allows that within braces only.
  @Test
  void jsonMayBeIndentedWithTabs() throws IOException {
    var settings = read("{\n\t\"name\":\t\"m1\",\n\t\"cors\": [\n\t\t\"a\"\n\t]\n}\n");
    assertThat(settings).isEqualTo(read("name: m1\ncors: [a]\n"));
  }

  /// YAML takes some of these for dates, numbers or booleans.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "2024-01-01",
        "2024-01-01T10:00:00Z",
        "0123",
        "089",
        "0x10",
        "0o17",
        "1e3",
        "1_000",
        "1.10",
        "+5",
        "yes",
        "no",
        "On",
        "OFF",
        "True",
        "190:20:30",
        "123456789012345678901234567890",
        ".inf",
        "=",
      })
  void textStaysAsItStandsInTheFile(String text) throws IOException {
    var settings = read("name: %1$s\ninitial-cluster-token: %1$s\n".formatted(text));
    assertThat(settings.name()).isEqualTo(text);
    assertThat(settings.initialCluster().token()).isEqualTo(text);
  }

  @Test
  void theFolderOfANameThatYamlTakesForANumberIsFound() throws IOException {
    Path named = folder.resolve("saved");
    assertThat(read("name: " + named + "\n").dataDir()).isEqualTo(Path.of(named + ".etcd"));
    Path ofNumber = Files.createDirectory(Path.of("83.etcd"));
    try {
      assertThat(read("name: 0123\n").dataDir()).isEqualTo(ofNumber.toAbsolutePath());
      assertThat(read("name: '0123'\n").dataDir()).isEqualTo(Path.of("0123.etcd").toAbsolutePath());
      assertThat(read("name: 0123\ndata-dir: /d\n").dataDir()).isEqualTo(Path.of("/d"));
    } finally {
      Files.delete(ofNumber);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "~", "null"})
  void aKeyWithoutValueIsNotSet(String nothing) throws IOException {
    assertThat(read("name: " + nothing + "\n").name()).isEqualTo("default");
  }

  @ParameterizedTest
  @CsvSource({"200", "2e2", "200.0", "0xC8", "2_00", "0310", "'''200'''"})
  void numbersHaveTheFormsOfGoAndYaml(String number) throws IOException {
    assertThat(read("heartbeat-interval: " + number + "\n").heartbeatInterval()).hasMillis(200);
  }

  @ParameterizedTest
  @CsvSource({"5000000000", "5e9", "5_000_000_000", "5s", "'\"5000000000\"'"})
  void timesAreNanosecondsOrHaveAUnit(String time) throws IOException {
    var watch = read("watch-progress-notify-interval: " + time + "\n").service().watch();
    assertThat(watch.progressNotifyInterval()).hasSeconds(5);
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "N", "off", "false", "False", "\"false\""})
  void booleansHaveTheWordsOfYaml(String no) throws IOException {
    var membership = read("strict-reconfig-check: " + no + "\n").service().membership();
    assertThat(membership.strictReconfigCheck()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "peer-transport-security:\\n  peer-client-cert-auth: true"
            + "|line 2: there is no setting \"peer-client-cert-auth\" in peer-transport-security;"
            + " did you mean \"client-cert-auth\"?",
        "\\nheartbeat_interval: 5|line 2: there is no setting \"heartbeat_interval\";"
            + " did you mean \"heartbeat-interval\"?",
        "hartbeat-interval: 5|did you mean \"heartbeat-interval\"?",
        "peer-transport-security:\\n  trusted-ca: x|did you mean \"trusted-ca-file\"?",
        "skip-client-san-verification-x: 1|line 1: there is no setting",
        "client-transport-security:\\n\\tcert-file: x|line 2: a tab indents this line",
        "My cluster\\nname: a|line 2: this line or the one above it is no \"key: value\"",
        "name:a|is not a map",
        "name:\u00A0a|\"key: value\"; there is a no-break or other special space",
        "name:\u00A0a\\nmax-txn-ops: 1|line 2: this line or the one above it is no",
        "name:\u00A0a\\nmax-txn-ops: 1|there is a no-break or other special space",
        "name: a\\nheartbeat-interval: soon|\"heartbeat-interval\" in line 2",
        "name: a\\nheartbeat-interval: “5”|which has typographic quotes",
        "name: a\\nmax-txn-ops: 0|--max-txn-ops must be >0 (set to 0) (\"max-txn-ops\" in line 2)",
        "name: {a: b}|line 1: name is not a single value",
        "etcd:\\n  name: a|line 1: there is no setting \"etcd\"",
        "initial-cluster: a=http://b|--initial-cluster: URL address does not have the form"
            + " \"host:port\": http://b (\"initial-cluster\" in line 1)",
      })
  void anErrorNamesWhatStandsInTheFile(String text, String message) {
    refuses(text.replace("\\n", "\n").replace("\\t", "\t"), StandardCharsets.UTF_8, message);
  }

  /// Copies from DOS end with this character, and files that were not synced before a crash with
  /// zeros.
  @ParameterizedTest
  @CsvSource({"26,\\u001a", "0,\\0"})
  void aCharacterThatYamlDoesNotAllowIsNamed(int character, String name) {
    refuses(
        "name: a\r\n" + (char) character,
        StandardCharsets.UTF_8,
        "line 2 has the character " + name + ", which YAML does not allow: remove it");
  }

  @Test
  void aKeyThatResemblesNoneHasNoSuggestion() {
    assertThatThrownBy(() -> read("foo: bar\n"))
        .hasMessageEndingWith("line 1: there is no setting \"foo\"");
  }

  @Test
  void anotherEncodingIsNamedWithItsLine() {
    refuses("name: a\n# für alle\n", StandardCharsets.ISO_8859_1, "line 2 is not in UTF-8");
  }

  private void refuses(String text, Charset charset, String message) {
    assertThatThrownBy(() -> read(text, charset))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(message)
        .hasMessageStartingWith(folder.resolve("etcd.yml") + ": ");
  }

  @Test
  void aNameThatIsProbablyNotMeantHasANote() throws IOException {
    assertThat(read("name: “m1”\n", StandardCharsets.UTF_8).notes())
        .containsExactly(
            folder.resolve("etcd.yml")
                + ": \"name\" in line 1 has typographic quotes, which is part of the value");
  }

  @Test
  void anEmptyFileHasANote() throws IOException {
    assertThat(read("# nothing\n", StandardCharsets.UTF_8).notes())
        .containsExactly(
            folder.resolve("etcd.yml") + " sets nothing, so every setting has its default");
  }

  @Test
  void aKeyThatIsGivenTwiceHasANote() throws IOException {
    assertThat(read("name: a\nname: b\n", StandardCharsets.UTF_8).notes())
        .singleElement()
        .asString()
        .endsWith("line 1 has no effect, because line 2 sets name again");
  }

  @Test
  void anErrorNamesTheVariableAndWhatCannotBeSeen() {
    var environment = new Environment(Map.of("ETCD_HEARTBEAT_INTERVAL", "100\r"));
    assertThat(environment.explain("Invalid value for option '--heartbeat-interval'"))
        .endsWith(
            " (ETCD_HEARTBEAT_INTERVAL, which has a carriage return (\\r), as in files with Windows"
                + " line ends)");
  }
}
