package sampo.cli.kv;

import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ResponseLimit;
import sampo.cli.process.InputLines;
import sampo.cli.process.Keyboard;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.tools.client.Connection;
import sampo.util.text.Characters;

/// `sampo txn`. It sends nothing until it has understood all of its input.
@Command(
    name = "txn",
    description = {
      "Reads a transaction from standard input and commits it.",
      "",
      "The input has three parts, each ended by an empty line: comparisons,",
      "the requests to run if all are true, and those to run otherwise:",
      "",
      "    mod(\"key\") = \"0\"",
      "",
      "    put key \"two\\nlines\" --lease=694d81417acd4754",
      "",
      "    get key",
      "",
      "Compare value, create, version, mod or lease with =, !=, < or >.",
      "Requests take the flags of put, get and del. Double quotes enclose",
      "a string with Go's escape sequences, single quotes literal text."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Txn implements Callable<Integer> {

  /// How much of a malformed line an error repeats.
  private static final int QUOTED_CHARACTERS = 200;

  @Mixin private ClientOptions options = new ClientOptions();

  @Option(
      names = {"-i", "--interactive"},
      description = "Print a prompt for each part.")
  private boolean interactive;

  @Override
  public Integer call() {
    // A password on standard input comes before the transaction.
    try (Connection cluster = options.connect()) {
      var request = read(new InputLines(System.in));
      options
          .output()
          .txn(ResponseLimit.ofWrite(() -> cluster.write(KVGrpc.getTxnMethod(), request)));
    }
    return 0;
  }

  private TxnRequest read(InputLines lines) {
    var request = TxnRequest.newBuilder();
    var script = new TxnScript();
    String malformed = "malformed comparison";
    part(lines, "compares:", malformed, line -> request.addCompare(TxnScript.compare(line)));
    String invalid = "invalid txn request";
    String requests = " requests (get, put, del):";
    part(lines, "success" + requests, invalid, line -> request.addSuccess(script.request(line)));
    part(lines, "failure" + requests, invalid, line -> request.addFailure(script.request(line)));
    // Waiting for the end of the input would block a caller that keeps it open.
    while (lines.hasMore()) {
      String line = lines.next();
      if (line != null && !line.isEmpty()) {
        throw rejected(lines, invalid, line, "the third empty line has ended the transaction");
      }
    }
    return request.build();
  }

  /// Reads lines up to the next empty one. The last empty lines may be missing from a file or a
  /// pipe, but at a terminal the end of the input cancels the transaction.
  private void part(InputLines lines, String prompt, String error, Consumer<String> parse) {
    if (interactive) {
      System.out.println(prompt);
    }
    String line;
    while ((line = lines.next()) != null && !line.isEmpty()) {
      try {
        parse.accept(line);
      } catch (IllegalArgumentException e) {
        throw rejected(lines, error, line, String.valueOf(e.getMessage()));
      }
    }
    if (line == null && (lines.number() == 0 || Keyboard.isInput())) {
      throw options.misuse("standard input has ended before the transaction; nothing was sent");
    }
  }

  private ParameterException rejected(InputLines lines, String error, String line, String why) {
    var overlooked = Characters.overlooked(line);
    return options.misuse(
        "%s: %s (line %d: %s)%s"
            .formatted(
                error,
                shortened(line),
                lines.number(),
                shortened(why),
                overlooked.isEmpty() ? "" : " (it has " + String.join(" and ", overlooked) + ")"));
  }

  private static String shortened(String text) {
    return text.length() > QUOTED_CHARACTERS ? text.substring(0, QUOTED_CHARACTERS) + "..." : text;
  }
}
