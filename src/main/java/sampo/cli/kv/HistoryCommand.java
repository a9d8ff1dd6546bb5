package sampo.cli.kv;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.archive.Archive;
import sampo.archive.NoBackupException;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.Connection;
import sampo.cli.connect.ExitCodes;
import sampo.cli.output.Output;
import sampo.cli.output.OutputFormat;
import sampo.cli.process.CommandFailed;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.TimeMark;

/// `sampo history`. It reads compacted changes from the archive, and the others by a watch, which
/// etcd has too.
@Command(
    name = "history",
    description = "Lists when keys were put and deleted, and by whom.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class HistoryCommand implements Callable<Integer> {

  private static final int MARKS_PER_REQUEST = 1000;

  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private PrefixArgument keys = new PrefixArgument();
  @Mixin private PastSource source = new PastSource();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--since",
      paramLabel = "WHEN",
      description = "RFC 3339, 13:30, 10m, or a revision.")
  private @Nullable String since;

  @Option(names = "--until", paramLabel = "WHEN", description = "The end; by default the present.")
  private @Nullable String until;

  /// The marks that were read, from that of the last event on.
  private final Queue<TimeMark> marks = new ArrayDeque<>();

  /// Why the member's archive could not be read. The changes of the store are still listed.
  private @Nullable String archiveFailure;

  @Override
  public Integer call() throws IOException, InterruptedException {
    var range = options.checked(keys::range);
    Moment begin = moment(since);
    Moment end = moment(until);
    if (options.checked(source::isGiven) && (source.isFile() || source.isForeign())) {
      throw options.misuse(
          "--from must be the --backup-dir of this cluster, with --backup-continuous");
    }
    boolean isJson = options.format() == OutputFormat.json;
    if (!isJson && options.format() != OutputFormat.simple) {
      throw options.format().unsupported();
    }
    try (Connection cluster = options.connect()) {
      var store = new ClusterHistory(cluster, range);
      long last = end == null ? store.header().getRevision() : store.revisionAt(end);
      var lines =
          new ChangeLines(Output.buffered(System.out), isJson, revision -> markOf(store, revision));
      long unseen;
      try {
        unseen = list(store, begin, last, lines);
      } finally {
        lines.finish();
      }
      if (lines.isEmpty() && unseen == 0) {
        err().println("No changes.");
      } else if (lines.isEmpty() && (end == null || unseen < last)) {
        String upTo = end == null ? "" : ", up to revision " + last;
        err().println("No changes after " + store.describe(unseen) + upTo + ".");
      }
    }
    if (archiveFailure != null) {
      throw new CommandFailed(
          CommandFailed.FAILED,
          "the list is incomplete, because the member's --backup-dir cannot be read: "
              + archiveFailure);
    }
    return 0;
  }

  private @Nullable Moment moment(@Nullable String text) {
    return text == null
        ? null
        : options.checked(() -> Moment.parse(text, ZonedDateTime.now(ZoneId.systemDefault())));
  }

  /// @return the revision up to which requested changes are not listed; 0 if all are
  private long list(ClusterHistory store, @Nullable Moment begin, long last, ChangeLines lines)
      throws IOException, InterruptedException {
    long stored = store.oldestRevision() + 1;
    long first = begin == null ? (source.isGiven() ? 0 : stored) : firstRevision(store, begin);
    if (first > last + 1 && begin != null) {
      throw options.misuse("--since is later than --until");
    }
    long listed = Math.max(first, stored);
    if (first < stored && stored > 2 && !source.location(store).isEmpty()) {
      listed = listArchived(store, begin, first, Math.min(last, stored - 1), lines);
    }
    boolean isPartial = listed > Math.max(first, 2) || (begin == null && listed > 2);
    if (isPartial) {
      err().println("Changes before " + store.describe(listed) + " are compacted, and not listed.");
    }
    if (Math.max(first, stored) <= last) {
      watch(store, Math.max(first, stored), last, lines);
    }
    return isPartial ? listed - 1 : 0;
  }

  /// The first revision to list; 0 if the moment is before the times that the cluster has.
  private static long firstRevision(ClusterHistory store, Moment begin) {
    try {
      return store.revisionAt(begin) + (begin instanceof Moment.Revision ? 0 : 1);
    } catch (HistoryException unknown) {
      if (!unknown.isTooOld() || !store.hasTimes()) {
        throw unknown;
      }
      return 0;
    }
  }

  /// Lists the changes up to `last` that the archive has.
  ///
  /// @return the first revision that was listed
  private long listArchived(
      ClusterHistory store, @Nullable Moment begin, long first, long last, ChangeLines lines)
      throws IOException {
    try {
      Archive archive = source.archive(store, last);
      long from =
          Math.max(
              first == 0 && begin != null ? firstRevision(archive, begin, store) : first,
              archive.oldestRevision());
      if (archive.oldestRevision() == 0 || from > last) {
        return store.oldestRevision() + 1;
      }
      marks.addAll(archive.marks(from, last));
      archive.changes(store.range(), from, last, lines);
      return from;
    } catch (IOException | HistoryException lacking) {
      if (source.isGiven()) {
        throw lacking;
      }
      if (lacking instanceof NoBackupException) {
        err()
            .println(
                "The member's --backup-dir has no backup of this cluster, as seen from this"
                    + " machine: "
                    + source.location(store));
      } else {
        archiveFailure = ExitCodes.reason(lacking);
      }
      return store.oldestRevision() + 1;
    }
  }

  private static long firstRevision(Archive archive, Moment begin, ClusterHistory store)
      throws IOException {
    try {
      return archive.find(begin, store.now()).revision() + 1;
    } catch (HistoryException unknown) {
      if (!unknown.isTooOld()) {
        throw unknown;
      }
      return 0;
    }
  }

  private @Nullable TimeMark markOf(ClusterHistory store, long revision) {
    while (!marks.isEmpty() && marks.element().last() < revision) {
      marks.remove();
    }
    if (marks.isEmpty()) {
      marks.addAll(store.marks(revision, MARKS_PER_REQUEST));
      // Stands for the revisions after the last mark, so that they are not asked for one by one.
      if (marks.isEmpty()) {
        marks.add(new TimeMark(Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, ""));
      }
    }
    return marks.element().contains(revision) ? marks.element() : null;
  }

  /// Lists the changes of the store. A watch has no end, so it is asked for its progress whenever
  /// it is silent. Old releases of etcd report progress before they have sent all events, hence
  /// their longer silence.
  private static void watch(ClusterHistory store, long first, long last, ChangeLines lines)
      throws InterruptedException {
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(store.range().toSpan().from())
            .setRangeEnd(store.range().rangeEnd())
            .setStartRevision(first);
    var isActive = new AtomicBoolean(true);
    var feed =
        new WatchFeed(
            store.connection(),
            request.build(),
            response -> {
              isActive.set(true);
              return receive(response, last, lines);
            });
    Duration silence = Duration.ofMillis(store.hasTimes() ? 20 : 500);
    Thread asker = Thread.ofVirtual().start(() -> askWhenSilent(feed, isActive, silence));
    try {
      feed.run();
    } finally {
      asker.interrupt();
    }
  }

  private static void askWhenSilent(WatchFeed feed, AtomicBoolean isActive, Duration silence) {
    try {
      feed.awaitStart();
      while (true) {
        if (!isActive.getAndSet(false)) {
          feed.askForProgress();
        }
        Thread.sleep(silence);
      }
    } catch (InterruptedException | IllegalStateException ended) {
      // The watch is complete.
    }
  }

  /// @return whether more is to come
  private static boolean receive(WatchResponse response, long last, ChangeLines lines) {
    if (response.getCanceled()) {
      throw new CommandFailed(
          CommandFailed.FAILED, "the list is incomplete: " + WatchFeed.cancelReason(response));
    }
    var events = response.getEventsList();
    events.stream().filter(event -> event.getKv().getModRevision() <= last).forEach(lines);
    return last
        > (events.isEmpty()
            ? response.getHeader().getRevision()
            : events.getLast().getKv().getModRevision());
  }

  private PrintWriter err() {
    return spec.commandLine().getErr();
  }
}
