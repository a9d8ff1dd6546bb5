package sampo.cli.kv;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.KeySelection;
import sampo.cli.output.Answer;
import sampo.cli.output.Json;
import sampo.cli.process.ClosedPipe;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.InputLines;
import sampo.cli.process.Invocation;
import sampo.cli.process.Programs;
import sampo.cli.syntax.FlagSyntax;
import sampo.cli.text.GoText;
import sampo.cli.text.LineScanner;
import sampo.cli.text.RawText;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.tools.client.Connection;
import sampo.tools.client.WatchFeed;

/// `sampo watch`.
@Command(
    name = "watch",
    description = {
      "Prints the events of a key or range until Ctrl+C.",
      "With -- and a command, runs the command for each event, with the variables"
          + " ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY, ETCD_WATCH_VALUE and ETCD_WATCH_REVISION."
    },
    customSynopsis = "sampo watch [OPTIONS] KEY [END] [-- COMMAND [ARG...]]",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class Watch implements Callable<Integer> {

  private static final String KEY_VARIABLE = "ETCDCTL_WATCH_KEY";
  private static final String END_VARIABLE = "ETCDCTL_WATCH_RANGE_END";

  @Mixin private ClientOptions options = new ClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "KEY", description = "The key, and the exclusive end of a range.")
  private List<ByteString> words = new ArrayList<>();

  @Option(names = "--prefix", description = "Watch all keys with the prefix KEY.")
  private boolean prefix;

  @Option(names = "--rev", paramLabel = "REVISION", description = "Start at this revision.")
  private long revision;

  @Option(names = "--prev-kv", description = "Also print the key-value before each event.")
  private boolean prevKv;

  @Option(names = "--progress-notify", description = "Print the revision periodically when idle.")
  private boolean progress;

  @Option(
      names = {"-i", "--interactive"},
      description = "Read lines from standard input: watch [OPTIONS] KEY [END], or progress.")
  private boolean interactive;

  /// A watch, and the program to run for each of its events; empty for none.
  private record Wanted(WatchCreateRequest request, List<ByteString> command) {}

  @Override
  public Integer call() throws Exception {
    if (variable(KEY_VARIABLE).isEmpty() && !variable(END_VARIABLE).isEmpty()) {
      throw options.misuse("%s is empty but got %s".formatted(KEY_VARIABLE, END_VARIABLE));
    }
    var wanted = interactive ? null : wanted();
    try (Connection cluster = options.connect();
        var _ = ClosedPipe.watch()) {
      if (wanted == null) {
        throw interact(cluster);
      }
      follow(new WatchFeed(wanted.request()), cluster, wanted);
    }
    throw new CommandFailed(CommandFailed.INTERRUPTED, "watch is canceled by the server");
  }

  private void follow(WatchFeed feed, Connection cluster, Wanted wanted)
      throws InterruptedException {
    feed.run(cluster, response -> print(response, wanted.command()));
  }

  /// Follows the lines of standard input on one thread, and each watch on another.
  ///
  /// @return the first failure of any of them; the end of the input is one
  private Exception interact(Connection cluster) throws InterruptedException, ExecutionException {
    var failure = new CompletableFuture<Exception>();
    var threads = new ConcurrentLinkedQueue<Thread>();
    Consumer<Task> start =
        task ->
            threads.add(
                Thread.ofPlatform()
                    .daemon()
                    .start(() -> {
                      try {
                        task.run();
                      } catch (Exception e) {
                        failure.complete(e);
                      }
                    }));
    start.accept(() -> followLines(cluster, start));
    try {
      return failure.get();
    } finally {
      threads.forEach(Thread::interrupt);
    }
  }

  private interface Task {
    void run() throws InterruptedException;
  }

  private void followLines(Connection cluster, Consumer<Task> start) throws InterruptedException {
    var feeds = new ArrayList<WatchFeed>();
    var lines = new InputLines(System.in);
    for (var line = lines.next(); line != null; line = lines.next()) {
      List<String> all;
      try {
        all = LineScanner.words(line);
      } catch (IllegalArgumentException malformed) {
        complain("Invalid command %s (%s)".formatted(line, malformed.getMessage()));
        continue;
      }
      switch (all.isEmpty() ? "" : all.getFirst()) {
        case "watch" -> {
          try {
            var wanted = parse(all.subList(1, all.size()));
            var feed = new WatchFeed(wanted.request());
            start.accept(() -> follow(feed, cluster, wanted));
            // The next line may ask for its progress.
            feed.awaitStart();
            feeds.add(feed);
          } catch (ParameterException misuse) {
            complain("Invalid command %s (%s)".formatted(line, misuse.getMessage()));
          }
        }
        case "progress" -> feeds.forEach(WatchFeed::askForProgress);
        default -> complain("Invalid command %s (watch and progress supported)".formatted(line));
      }
    }
    throw new CommandFailed(CommandFailed.INVALID_INPUT, "error reading watch request line: EOF");
  }

  private static Wanted parse(List<String> arguments) {
    var watch = new Watch();
    var parser = FlagSyntax.install(new CommandLine(watch), Map.of());
    var _ = parser.parseArgs(arguments.toArray(String[]::new));
    return watch.wanted();
  }

  private void complain(String line) {
    spec.commandLine().getErr().println(line);
  }

  private Wanted wanted() {
    int separator = words.size() - commandLength();
    var keys = keys(words.subList(0, separator));
    if (keys.size() == 2 && prefix) {
      throw options.misuse("`range_end` and `--prefix` are mutually exclusive");
    }
    var range =
        KeySelection.range(keys.getFirst(), keys.size() > 1 ? keys.getLast() : null, prefix, false);
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(range.first())
            .setRangeEnd(range.end())
            .setStartRevision(revision)
            .setPrevKv(prevKv)
            .setProgressNotify(progress);
    return new Wanted(request.build(), words.subList(separator, words.size()));
  }

  /// The number of words after the first `--` that is not the value of a flag.
  private int commandLength() {
    var typed = spec.commandLine().getParseResult().originalArgs().listIterator();
    while (typed.hasNext()) {
      var word = typed.next();
      var option = spec.optionsMap().get(word);
      if (option != null && FlagSyntax.takesValue(option) && typed.hasNext()) {
        typed.next();
      } else if (word.equals("--")) {
        if (!typed.hasNext()) {
          throw options.misuse("bad number of arguments (found separator --, but no commands)");
        }
        return spec.commandLine().getParseResult().originalArgs().size() - typed.nextIndex();
      }
    }
    return 0;
  }

  private static ByteString variable(String name) {
    return RawText.bytes(Invocation.variables().getOrDefault(name, ""));
  }

  /// The key and the end of the range, from the arguments or the environment.
  private List<ByteString> keys(List<ByteString> given) {
    var key = variable(KEY_VARIABLE);
    if (!key.isEmpty()) {
      if (!given.isEmpty()) {
        throw options.misuse("KEY is given here and in " + KEY_VARIABLE);
      }
      var end = variable(END_VARIABLE);
      return end.isEmpty() ? List.of(key) : List.of(key, end);
    }
    if (given.isEmpty()) {
      throw options.misuse("which KEY?");
    }
    if (given.size() > 2) {
      throw options.misuse("too many arguments: KEY and END only; a command to run comes after --");
    }
    return given;
  }

  private boolean print(WatchResponse response, List<ByteString> command) {
    if (response.getCanceled()) {
      complain("watch was canceled (" + WatchFeed.cancelReason(response) + ")");
    } else if (response.getEventsCount() == 0) {
      System.out.println("progress notify: " + response.getHeader().getRevision());
    }
    options.print(answer(response));
    if (!command.isEmpty()) {
      response.getEventsList().forEach(event -> run(command, response, event));
    }
    return true;
  }

  private static Answer answer(WatchResponse response) {
    var answer = Answer.of(response).json(json(response));
    for (Event event : response.getEventsList()) {
      answer.line(event.getType().name()).field("Type", event.getType());
      if (event.hasPrevKv()) {
        answer.pair(event.getPrevKv()).fields("Prev", event.getPrevKv());
      }
      answer.pair(event.getKv()).fields("", event.getKv());
    }
    return answer;
  }

  /// A watch response is the only one that etcdctl prints with the names of Go's client.
  private static String json(WatchResponse response) {
    return ("{\"Header\":%s,\"Events\":%s,\"CompactRevision\":%d,\"Canceled\":%b,"
            + "\"Created\":%b,\"CancelReason\":%s}")
        .formatted(
            Json.of(response.getHeader()),
            response.getEventsCount() == 0 ? "null" : Json.list(response.getEventsList()),
            response.getCompactRevision(),
            response.getCanceled(),
            response.getCreated(),
            Json.quoted(response.getCancelReason()));
  }

  private void run(List<ByteString> command, WatchResponse response, Event event) {
    var variables =
        Map.of(
            "ETCD_WATCH_REVISION", Long.toString(response.getHeader().getRevision()),
            "ETCD_WATCH_EVENT_TYPE", GoText.quoted(event.getType().name()),
            "ETCD_WATCH_KEY", GoText.quoted(event.getKv().getKey()),
            "ETCD_WATCH_VALUE", GoText.quoted(event.getKv().getValue()));
    int exit = Programs.run(command, variables, !interactive);
    if (exit != 0) {
      var line = command.stream().map(ByteString::toStringUtf8).collect(Collectors.joining(" "));
      throw new CommandFailed(
          CommandFailed.FAILED, "command \"%s\" error (exit status %d)".formatted(line, exit));
    }
  }
}
