package sampo.cli.kv;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;
import sampo.cli.syntax.FlagSyntax;
import sampo.cli.text.LineScanner;
import sampo.cli.text.RawText;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.Compare.CompareResult;
import sampo.etcd.etcdserverpb.Compare.CompareTarget;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;

/// Parses the lines of a transaction in etcdctl's format: comparisons such as `mod("k") > "0"`, and
/// requests with the syntax of the commands `put`, `get` and `del`.
///
/// A line is [RawText]. For a malformed one, the methods throw an [IllegalArgumentException] that
/// says what is wrong.
final class TxnScript {

  private final Put.Arguments put = new Put.Arguments();
  private final Get.Arguments get = new Get.Arguments();
  private final Del.Arguments del = new Del.Arguments();
  private final CommandLine parser =
      FlagSyntax.install(
          new CommandLine(CommandSpec.create().name("txn"))
              .addSubcommand("put", CommandSpec.forAnnotatedObject(put))
              .addSubcommand("get", CommandSpec.forAnnotatedObject(get))
              .addSubcommand("del", CommandSpec.forAnnotatedObject(del)),
          Map.of());

  static Compare compare(String line) {
    var scanner = new LineScanner(line);
    String target = scanner.upTo("(");
    scanner.expect('(');
    var compare = Compare.newBuilder().setKey(RawText.bytes(scanner.string()));
    scanner.expect(')');
    compare.setResult(result(scanner.upTo("\"`").strip()));
    String operand = operand(scanner);
    switch (target) {
      case "ver", "version" -> compare.setTarget(CompareTarget.VERSION).setVersion(number(operand));
      case "c", "create" ->
          compare.setTarget(CompareTarget.CREATE).setCreateRevision(number(operand));
      case "m", "mod" -> compare.setTarget(CompareTarget.MOD).setModRevision(number(operand));
      case "val", "value" ->
          compare.setTarget(CompareTarget.VALUE).setValue(RawText.bytes(operand));
      case "lease" -> compare.setTarget(CompareTarget.LEASE).setLease(LeaseCommand.id(operand));
      default ->
          throw new IllegalArgumentException(
              "the target must be value, version, create, mod or lease");
    }
    return compare.build();
  }

  /// Reads the last string of a comparison. Its quotes need no escapes if it has no backslash, as
  /// in `value("doc") = "{"n":1}"`, which etcdctl cuts at the second quote. A second comparison on
  /// the line is not taken for a part of it.
  private static String operand(LineScanner scanner) {
    boolean isLiteral = scanner.remainder().matches("(?s)\"[^\\\\]*+");
    String operand = scanner.string();
    String rest = scanner.remainder();
    if (scanner.isAtEnd()) {
      return operand;
    }
    if (!isLiteral || !rest.endsWith("\"") || rest.contains("(\"")) {
      throw new IllegalArgumentException("text follows the operand; write \\\" for a quote in it");
    }
    return operand + '"' + rest.substring(0, rest.length() - 1);
  }

  RequestOp request(String line) {
    List<String> words = LineScanner.words(line);
    var op = RequestOp.newBuilder();
    try {
      var verb = parser.parseArgs(words.toArray(String[]::new)).subcommand();
      switch (verb == null ? "" : verb.commandSpec().name()) {
        case "put" -> op.setRequestPut(put.request(() -> ByteString.EMPTY));
        case "get" -> op.setRequestRange(get.request());
        case "del" -> op.setRequestDeleteRange(del.request());
        default -> throw new IllegalArgumentException("a request begins with put, get or del");
      }
    } catch (ParameterException wrong) {
      if (!(wrong instanceof UnmatchedArgumentException && isPutOfQuotedText(line, words))) {
        throw new IllegalArgumentException(wrong.getMessage(), wrong);
      }
      op.setRequestPut(
          PutRequest.newBuilder()
              .setKey(RawText.bytes(words.get(1)))
              .setValue(RawText.bytes(words.get(2))));
    }
    return op.build();
  }

  /// In `put key "-----BEGIN"`, a word in quotes that is no flag can only be the value.
  private static boolean isPutOfQuotedText(String line, List<String> words) {
    return words.size() == 3
        && words.get(0).equals("put")
        && !words.get(1).startsWith("-")
        && line.endsWith("\"")
        && line.contains("\"-");
  }

  private static CompareResult result(String operator) {
    return switch (operator) {
      case "=" -> CompareResult.EQUAL;
      case "!=" -> CompareResult.NOT_EQUAL;
      case "<" -> CompareResult.LESS;
      case ">" -> CompareResult.GREATER;
      default ->
          throw new IllegalArgumentException("expected =, !=, < or >, then an operand in quotes");
    };
  }

  private static long number(String operand) {
    try {
      return Long.parseLong(operand);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("the operand is not a number", e);
    }
  }
}
