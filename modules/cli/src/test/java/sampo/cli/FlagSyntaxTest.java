package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;
import sampo.cli.text.RawText;

/// The forms of a command line for commands that `GeneratedCommandsTest` does not generate, and
/// those that only `sampo` accepts.
final class FlagSyntaxTest {

  private static CommandSpec parse(Map<String, String> variables, String... words) {
    var parsed = Main.commandLine(variables, words).parseArgs(words);
    return parsed.asCommandLineList().getLast().getCommandSpec();
  }

  private static String valueOf(CommandSpec command, String option) {
    Object value = command.findOption(option).getValue();
    return String.valueOf(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--data-dir d snapshot restore f           | snapshot restore | --data-dir | d",
        "--data-dir etcd snapshot restore f        | snapshot restore | --data-dir | etcd",
        "--endpoints e:1 snap --name=a restore f   | snapshot restore | --name     | a",
        "--limit 1 get a                           | get              | --limit    | 1",
        "--prefix get a                            | get              | --prefix   | true",
        "get a --prefix=1 --limit 1 --limit 0x10   | get              | --limit    | 16",
        "get a --prefix --prefix=F                 | get              | --prefix   | false",
        "get a --endpoints a:1 --endpoints=b:2     | get              | --endpoints| [a:1, b:2]",
        "get a --password --                       | get              | --password | --",
        "get a --password --prefix                 | get              | --password | --prefix",
        "get a --password=${env:HOME}$$%n          | get     | --password | ${env:HOME}$$%n",
        "get a --password \"a\"                    | get              | --password | \"a\"",
        "txn -iwjson                               | txn              | -w         | json",
        "--physical=t compact 3                    | compaction       | --physical | true",
        "endpoint --cluster health                 | endpoint health  | --cluster  | true",
        "mem rem m1 --dry-run                      | member remove    | --dry-run  | true",
        "user add u --interactive false            | user add         | --interactive | false",
        "server --name @x                          | server           | --name     | @x",
      })
  void aFlagGetsItsValue(String line, String command, String option, String value) {
    var parsed = parse(Map.of(), line.split(" "));
    assertThat(parsed.qualifiedName()).isEqualTo("sampo " + command);
    assertThat(valueOf(parsed, option)).isEqualTo(value);
  }

  @Test
  void nothingExpandsAnArgument(@TempDir Path directory) throws Exception {
    var file = "@" + Files.writeString(directory.resolve("file"), "content");
    for (var word : List.of(file, "@@x", "${env:HOME}", "\"a\"", "-5", "-", "", "a\uDCFF")) {
      ByteString value = parse(Map.of(), "put", "k", word).positionalParameters().get(1).getValue();
      assertThat(value).isEqualTo(RawText.bytes(word));
    }
    assertThat(valueOf(parse(Map.of(), "server", "--name", file), "--name")).isEqualTo(file);
  }

  @Test
  void nothingExpandsAVariable() {
    var text = "pa$$word${env:HOME}%n$${sys:user.dir}$$$";
    var variables = Map.of("ETCDCTL_PASSWORD", text, "ETCD_NAME", text, "ETCDCTL_HEX", "1");
    assertThat(valueOf(parse(variables, "get", "k"), "--password")).isEqualTo(text);
    assertThat(valueOf(parse(variables, "get", "k"), "--hex")).isEqualTo("true");
    assertThat(valueOf(parse(variables, "server"), "--name")).isEqualTo(text);
  }

  @Test
  void onlySharedFlagsHaveVariables() {
    var parsed = parse(Map.of("ETCDCTL_PREFIX", "true", "ETCDCTL_DEBUG", "yes"), "del", "k");
    assertThat(valueOf(parsed, "--prefix")).isEqualTo("false");
  }

  @Test
  void anErrorNamesTheVariable() {
    assertThatThrownBy(() -> parse(Map.of("ETCDCTL_DIAL_TIMEOUT", "soon"), "get", "k"))
        .hasMessageContaining("ETCDCTL_DIAL_TIMEOUT");
  }

  @Test
  void textMustBeUtf8() {
    assertThatThrownBy(() -> parse(Map.of(), "role", "add", "a\uDCFF"))
        .hasMessageContaining("UTF-8");
  }

  @Test
  void helpShowsDefaultValues() {
    assertThat(parse(Map.of(), "options").commandLine().getUsageMessage())
        .contains("2379", "protobuf")
        .doesNotContain("${");
  }

  @Test
  void rawTextKeepsAnyBytes() {
    var random = new Random(1);
    int[] awkward = {0, 'a', 0x80, 0xa0, 0xb0, 0xbf, 0xc0, 0xc3, 0xe0, 0xed, 0xf0, 0x90, 0xff};
    for (int run = 0; run < 20_000; run++) {
      byte[] bytes = new byte[random.nextInt(8)];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) awkward[random.nextInt(awkward.length)];
      }
      assertThat(RawText.bytes(RawText.of(ByteString.copyFrom(bytes))).toByteArray())
          .isEqualTo(bytes);
    }
  }
}
