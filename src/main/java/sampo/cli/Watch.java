package sampo.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.text.SavedText;

/// `sampo watch`.
@Command(
    name = "watch",
    description = {
      "Prints the changes of keys until Ctrl+C.",
      "With -- and a command, runs it for each event. The command finds the event in",
      "ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY, ETCD_WATCH_VALUE and ETCD_WATCH_REVISION."
    },
    customSynopsis = "sampo watch [OPTIONS] KEY [END] [-- COMMAND [ARG...]]",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
final class Watch implements Callable<Integer> {

  private static final String KEY_VARIABLE = "ETCDCTL_WATCH_KEY";
  private static final String END_VARIABLE = "ETCDCTL_WATCH_RANGE_END";

  @Mixin private ClientOptions options = new ClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "KEY",
      description = "The key, and the end of a range of keys, itself not in it.")
  private List<String> words = new ArrayList<>();

  @Option(names = "--prefix", description = "All keys that begin with KEY.")
  private boolean prefix;

  @Option(names = "--rev", paramLabel = "REVISION", description = "Begin with this revision.")
  private long revision;

  @Option(names = "--prev-kv", description = "Show also the pair before each change.")
  private boolean prevKv;

  @Option(names = "--progress-notify", description = "Show the revision when nothing changes.")
  private boolean progress;

  @Option(
      names = {"-i", "--interactive"},
      description = "Read lines: watch [OPTIONS] KEY [END], or progress.")
  private boolean interactive;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (interactive) {
      try (Connection cluster = options.connect()) {
        followLines(cluster);
      }
      throw new CommandFailed(CommandFailed.INVALID_INPUT, "error reading watch request line: EOF");
    }
    var command = command();
    var request = request(keys(words.subList(0, words.size() - command.size())));
    try (Connection cluster = options.connect()) {
      new WatchFeed(cluster, request, response -> print(response, command)).run();
    }
    throw new CommandFailed(CommandFailed.INTERRUPTED, "watch is canceled by the server");
  }

  private List<String> command() {
    return Programs.afterSeparator(spec, words);
  }

  /// Begins a watch for each line of standard input that says so, until its end.
  private void followLines(Connection cluster) throws IOException, InterruptedException {
    var feeds = new ArrayList<WatchFeed>();
    var lines = SavedText.lines(System.in);
    for (var line = lines.readLine(); line != null; line = lines.readLine()) {
      var all = TxnScript.words(line);
      switch (all.isEmpty() ? "" : all.getFirst()) {
        case "watch" -> {
          try {
            feeds.add(begin(cluster, all.subList(1, all.size())));
          } catch (ParameterException misuse) {
            complain("Invalid command %s (%s)".formatted(line, misuse.getMessage()));
          }
        }
        case "progress" -> {
          for (var feed : feeds) {
            feed.askForProgress();
          }
        }
        default -> complain("Invalid command %s (watch and progress supported)".formatted(line));
      }
    }
  }

  private WatchFeed begin(Connection cluster, List<String> arguments) {
    var watch = new Watch();
    var parser = new CommandLine(watch).setErr(spec.commandLine().getErr());
    var _ = parser.parseArgs(arguments.toArray(String[]::new));
    var command = watch.command();
    var keys = watch.keys(watch.words.subList(0, watch.words.size() - command.size()));
    // The output has one format, which was given at the beginning.
    watch.options = options;
    var feed =
        new WatchFeed(cluster, watch.request(keys), response -> watch.print(response, command));
    var _ =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    feed.run();
                  } catch (RuntimeException failed) {
                    complain("Error: " + ExitCodes.reason(failed));
                  } catch (InterruptedException ended) {
                    Thread.currentThread().interrupt();
                  }
                });
    return feed;
  }

  private void complain(String line) {
    spec.commandLine().getErr().println(line);
  }

  /// The key and the end of the range, from the arguments or the environment.
  private List<String> keys(List<String> given) {
    var key = System.getenv(KEY_VARIABLE);
    if (key != null && !key.isEmpty()) {
      if (!given.isEmpty()) {
        throw options.misuse("KEY is given here and in " + KEY_VARIABLE);
      }
      var end = System.getenv(END_VARIABLE);
      return end == null || end.isEmpty() ? List.of(key) : List.of(key, end);
    }
    if (given.isEmpty()) {
      throw options.misuse("which KEY?");
    }
    if (given.size() > 2) {
      throw options.misuse("too many arguments: KEY and END only; a command to run comes after --");
    }
    if (given.size() == 2 && prefix) {
      throw options.misuse("`range_end` and `--prefix` are mutually exclusive");
    }
    return given;
  }

  private WatchCreateRequest request(List<String> keys) {
    var range = Keys.range(keys.getFirst(), keys.size() > 1 ? keys.getLast() : null, prefix, false);
    return WatchCreateRequest.newBuilder()
        .setKey(range.first())
        .setRangeEnd(range.end())
        .setStartRevision(revision)
        .setPrevKv(prevKv)
        .setProgressNotify(progress)
        .build();
  }

  private boolean print(WatchResponse response, List<String> command) throws InterruptedException {
    if (response.getCanceled()) {
      spec.commandLine().getErr().println("watch was canceled (" + reason(response) + ")");
    } else if (response.getEventsCount() == 0) {
      System.out.println("progress notify: " + response.getHeader().getRevision());
    }
    options.print(answer(response));
    if (!command.isEmpty()) {
      for (Event event : response.getEventsList()) {
        run(command, response, event);
      }
    }
    return true;
  }

  private static String reason(WatchResponse response) {
    return response.getCompactRevision() > 0
        ? "etcdserver: mvcc: required revision has been compacted"
        : response.getCancelReason();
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

  private void run(List<String> command, WatchResponse response, Event event)
      throws InterruptedException {
    int exit;
    try {
      exit =
          Programs.run(
              command,
              java.util.Map.of(
                  "ETCD_WATCH_REVISION",
                  Long.toString(response.getHeader().getRevision()),
                  "ETCD_WATCH_EVENT_TYPE",
                  GoText.quoted(event.getType().name()),
                  "ETCD_WATCH_KEY",
                  GoText.quoted(event.getKv().getKey()),
                  "ETCD_WATCH_VALUE",
                  GoText.quoted(event.getKv().getValue())));
    } catch (IOException e) {
      throw new CommandFailed(CommandFailed.FAILED, String.valueOf(e.getMessage()));
    }
    if (exit != 0) {
      throw new CommandFailed(
          CommandFailed.FAILED,
          "command \"%s\" error (exit status %d)".formatted(String.join(" ", command), exit));
    }
  }
}
