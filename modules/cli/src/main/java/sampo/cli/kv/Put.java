package sampo.cli.kv;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ResponseLimit;
import sampo.cli.process.CommandFailed;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.tools.client.Connection;

/// `sampo put`.
@Command(
    name = "put",
    description = {
      "Stores a value under a key.",
      "Without VALUE, reads it from standard input. Write -- before a key or a value that begins"
          + " with a dash."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Put implements Callable<Integer> {

  /// The largest `--max-request-bytes` of a member.
  private static final int MAX_VALUE_BYTES = 64 << 20;

  private static final int CHUNK_BYTES = 1 << 16;

  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private Arguments arguments = new Arguments();

  /// The arguments of the command, and of a `put` in a transaction.
  static final class Arguments {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private ByteString key = ByteString.EMPTY;

    @Parameters(index = "1", paramLabel = "VALUE", arity = "0..1", description = "The value.")
    private @Nullable ByteString value;

    @Option(names = "--lease", paramLabel = "HEX", description = "Attach the key to this lease.")
    private String lease = "0";

    @Option(names = "--prev-kv", description = "Print the previous key-value.")
    private boolean prevKv;

    @Option(names = "--ignore-value", description = "Keep the current value of the key.")
    private boolean ignoreValue;

    @Option(names = "--ignore-lease", description = "Keep the current lease of the key.")
    private boolean ignoreLease;

    /// @param input has the value if the arguments have none. Empty input is rejected, because it
    ///   usually comes from a program that has failed.
    /// @throws IllegalArgumentException if the arguments contradict each other
    PutRequest request(Supplier<ByteString> input) {
      var request =
          PutRequest.newBuilder()
              .setKey(key)
              .setLease(LeaseCommand.id(lease))
              .setPrevKv(prevKv)
              .setIgnoreValue(ignoreValue)
              .setIgnoreLease(ignoreLease);
      if (ignoreValue && value != null) {
        throw new IllegalArgumentException("--ignore-value takes no VALUE");
      }
      if (!ignoreValue) {
        request.setValue(value == null ? input.get() : value);
        if (value == null && request.getValue().isEmpty()) {
          throw new IllegalArgumentException(
              "put command needs 1 argument and input from stdin or 2 arguments;"
                  + " give \"\" for an empty value");
        }
      }
      return request.build();
    }
  }

  @Override
  public Integer call() {
    var request = options.checked(() -> arguments.request(Put::input));
    try (Connection cluster = options.connect()) {
      options
          .output()
          .put(ResponseLimit.ofWrite(() -> cluster.write(KVGrpc.getPutMethod(), request)));
    }
    return 0;
  }

  private static ByteString input() {
    try {
      var value = ByteString.EMPTY;
      // A terminal reports the end of the input only once, so a short chunk is the last.
      for (int read = CHUNK_BYTES; read == CHUNK_BYTES; ) {
        byte[] chunk = System.in.readNBytes(CHUNK_BYTES);
        read = chunk.length;
        value = value.concat(ByteString.copyFrom(chunk));
        if (value.size() > MAX_VALUE_BYTES) {
          throw new CommandFailed(
              CommandFailed.FAILED,
              "the value on standard input has more than 64 MiB, which no member accepts");
        }
      }
      return value;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
