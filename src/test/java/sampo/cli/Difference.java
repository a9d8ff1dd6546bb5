package sampo.cli;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The differences from etcdctl that [Comparison] tolerates. Each has an example, which is its row
/// in `docs/reference/commands.md`, and with which the two programs must really differ.
public enum Difference {
  REJECTION_CODE(Kind.OTHER_OUTPUT, "get a --order up"),
  AUTHENTICATION_CODE(Kind.OTHER_OUTPUT, "--user root:wrong get a"),
  KEYS_ONLY(Kind.OTHER_OUTPUT, "get a --keys-only"),
  READ_FLAGS(Kind.OTHER_OUTPUT, "get a --count-only"),
  MORE_FORMATS(Kind.OTHER_OUTPUT, "user list -w fields"),

  EXTRA_ARGUMENT(Kind.REJECTED, "put a two words"),
  UNKNOWN_SUBCOMMAND(Kind.REJECTED, "lease renew 10"),
  MALFORMED_VARIABLE(Kind.REJECTED, "ETCDCTL_HEX=yes get a"),
  NO_TABLE(Kind.REJECTED, "put a 1 -w table"),
  EMPTY_PASSWORD(Kind.REJECTED, "user add bob --interactive=false"),
  TXN_IGNORED_TEXT(Kind.REJECTED, "txn", "\nput a \"open\n\n\n"),

  FLAG_AND_VARIABLE(Kind.ACCEPTED, "ETCDCTL_WRITE_OUT=json get a -w simple"),
  LENIENT_FLAGS(Kind.ACCEPTED, "put a -5"),
  NO_PAUSE(Kind.ACCEPTED, "del a b"),
  PERMISSION_FROM_START(Kind.ACCEPTED, "role grant-permission reader read '' b"),
  WHOLE_PASSWORD(Kind.ACCEPTED, "user passwd alice --interactive=false", "two words\n"),
  TXN_LENIENT(Kind.ACCEPTED, "txn", "\nput a 1\n"),
  TXN_RAW_BYTES(Kind.ACCEPTED, "txn", "\nput a \"\uDCFF\"\n\n\n"),
  TXN_LEASE(Kind.ACCEPTED, "txn", "lease(\"a\") = \"0\"\n\n\n\n");

  /// The behavior that the comparison demands of `sampo` in the place of equality.
  enum Kind {
    /// The same store, but another output or exit code.
    OTHER_OUTPUT,
    /// An error, and no change of the store.
    REJECTED,
    /// The same as etcdctl does for a line that says it in another way.
    ACCEPTED
  }

  final Kind kind;
  private final String line;
  private final String input;

  Difference(Kind kind, String line) {
    this(kind, line, "");
  }

  Difference(Kind kind, String line, String input) {
    this.kind = kind;
    this.line = line;
    this.input = input;
  }

  /// The first cell of the row in the manual. It has the input, if there is any.
  String cell() {
    return input.isEmpty()
        ? "`" + line + "`"
        : "`%s` with `%s`".formatted(line, input.strip().replace("\uDCFF", "<FF>"));
  }

  Call example() {
    var variables =
        new TreeMap<>(
            Map.of(
                "ETCDCTL_ENDPOINTS",
                "127.0.0.1:{port}",
                "ETCDCTL_DIAL_TIMEOUT",
                "1m",
                "ETCDCTL_COMMAND_TIMEOUT",
                "1m"));
    List<String> words = Arrays.stream(line.split(" ")).map(it -> it.replace("''", "")).toList();
    if (line.startsWith("ETCDCTL_")) {
      variables.put(words.getFirst().split("=", 2)[0], words.getFirst().split("=", 2)[1]);
      words = words.subList(1, words.size());
    }
    if (!words.contains("--user")) {
      variables.put("ETCDCTL_USER", "root:" + TwinStore.PASSWORD);
    }
    return new Call(words, variables, input);
  }
}
