package sampo.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.cli.process.InputLines;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.Compare.CompareResult;
import sampo.etcd.etcdserverpb.Compare.CompareTarget;
import sampo.etcd.etcdserverpb.RequestOp;

/// Transactions in the format of etcdctl.
final class TxnScriptTest {

  @Test
  void everyTargetOfACompareIsParsed() {
    assertThat(compare("mod(\"k\") > \"7\"").getModRevision()).isEqualTo(7);
    assertThat(compare("m(\"k\") > \"7\"").getTarget()).isEqualTo(CompareTarget.MOD);
    assertThat(compare("create(\"k\") = \"7\"").getCreateRevision()).isEqualTo(7);
    assertThat(compare("c(\"k\") = \"7\"").getTarget()).isEqualTo(CompareTarget.CREATE);
    assertThat(compare("version(\"k\") < \"7\"").getVersion()).isEqualTo(7);
    assertThat(compare("ver(\"k\") < \"7\"").getTarget()).isEqualTo(CompareTarget.VERSION);
    assertThat(compare("value(\"k\") != \"7\"").getValue().toStringUtf8()).isEqualTo("7");
    assertThat(compare("val(\"k\") != \"7\"").getTarget()).isEqualTo(CompareTarget.VALUE);
    assertThat(compare("lease(\"k\") = \"1f\"").getLease()).isEqualTo(31);
  }

  @Test
  void everyOperatorOfACompareIsParsed() {
    assertThat(compare("mod(\"k\") = \"0\"").getResult()).isEqualTo(CompareResult.EQUAL);
    assertThat(compare("mod(\"k\") != \"0\"").getResult()).isEqualTo(CompareResult.NOT_EQUAL);
    assertThat(compare("mod(\"k\") < \"0\"").getResult()).isEqualTo(CompareResult.LESS);
    assertThat(compare("mod(\"k\") > \"0\"").getResult()).isEqualTo(CompareResult.GREATER);
  }

  @Test
  void aQuotedArgumentCanContainSpaces() {
    RequestOp op = new TxnScript().request("put \"a key\" \"say \\\"hi\\\"\"");
    assertThat(op.getRequestPut().getKey().toStringUtf8()).isEqualTo("a key");
    assertThat(op.getRequestPut().getValue().toStringUtf8()).isEqualTo("say \"hi\"");
  }

  @Test
  void getAndDelTakeTheEndOfARange() {
    assertThat(new TxnScript().request("get a c").getRequestRange().getRangeEnd().toStringUtf8())
        .isEqualTo("c");
    assertThat(
            new TxnScript().request("del a c").getRequestDeleteRange().getRangeEnd().toStringUtf8())
        .isEqualTo("c");
    assertThat(new TxnScript().request("get a").getRequestRange().getRangeEnd().isEmpty()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void linesAreReadAsEditorsSaveThem(String encoding) {
    for (var text : List.of("\nput ä b\n", "\uFEFF\r\nput ä b\r\n", "\rput ä b\r")) {
      var lines =
          new InputLines(new ByteArrayInputStream(text.getBytes(Charset.forName(encoding))));
      assertThat(Arrays.asList(lines.next(), lines.next(), lines.next()))
          .containsExactly("", "put ä b", null);
    }
  }

  /// Releases up to 0.2.0 took the operand literally, so scripts compare JSON in this form.
  @Test
  void quotesInAnOperandNeedNoEscapes() {
    assertThat(compare("value(\"doc\") = \"{\"n\": \"1\"}\"").getValue().toStringUtf8())
        .isEqualTo("{\"n\": \"1\"}");
  }

  @Test
  void aLineCanHaveMillionsOfEscapes() {
    var op = new TxnScript().request("put k \"" + "x\\n".repeat(1_000_000) + "\"");
    assertThat(op.getRequestPut().getValue().size()).isEqualTo(2_000_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mod(k) = \"0\"",
        "value(\"k\") = \"a\\nb\"c\"",
        "value(\"k\") = `a`c\"",
        "mod(\"k\") == \"0\"",
        "mod(\"k\") = 0",
        "size(\"k\") = \"0\"",
        "mod(\"k\") = \"x\"",
        "lease(\"k\") = \"xyz\"",
        "val(\"a\") = \"1\" && val(\"b\") = \"2\"",
        "val(\"a\") = \"1\" or 2",
        "",
      })
  void aMalformedCompareIsRefused(String line) {
    assertThatThrownBy(() -> TxnScript.compare(line)).isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "put a", "put a b c", "get", "get a b c", "del", "move a b"})
  void aMalformedRequestIsRefused(String line) {
    assertThatThrownBy(() -> new TxnScript().request(line))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static Compare compare(String line) {
    return TxnScript.compare(line);
  }
}
