package sampo.cli.kv;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.backup.archive.Archive;
import sampo.backup.archive.NoBackupException;
import sampo.backup.past.ArchiveSource;
import sampo.backup.past.StoreHistory;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ExitCodes;
import sampo.cli.output.Output;
import sampo.cli.output.OutputFormat;
import sampo.cli.process.CommandFailed;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.TimeMark;
import sampo.tools.client.Connection;

/// `sampo history`. It reads compacted changes from the archive, and the others as [StoredChanges].
@Command(
    name = "history",
    description = "Lists when keys were put and deleted, and by whom.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class HistoryCommand implements Callable<Integer> {

  private static final int MARKS_PER_REQUEST = 1000;

  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private PrefixArgument keys = new PrefixArgument();
  @Mixin private PastSourceOptions source = new PastSourceOptions();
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

  /// Whether revisions within the list are missing.
  private boolean hasGap;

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
      var store = new StoreHistory(new ClusterKeyspace(cluster), range);
      long last = end == null ? store.header().getRevision() : revisionAt(store, end);
      var lines =
          new ChangeLines(Output.buffered(System.out), isJson, revision -> markOf(store, revision));
      long unseen;
      try {
        unseen = list(cluster, store, begin, last, lines);
      } finally {
        lines.finish();
      }
      if (lines.isEmpty()) {
        reportNoChanges(store, unseen, end == null ? null : last);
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

  /// @param unseen the result of [#list]
  /// @param until the revision of `--until`
  private void reportNoChanges(StoreHistory store, long unseen, @Nullable Long until) {
    if (hasGap) {
      err().println("No changes in the other revisions.");
    } else if (unseen == 0) {
      err().println("No changes.");
    } else if (until == null || unseen < until) {
      String upTo = until == null ? "" : ", up to revision " + until;
      err().println("No changes after " + store.describe(unseen) + upTo + ".");
    }
  }

  private @Nullable Moment moment(@Nullable String text) {
    return text == null ? null : options.checked(() -> Moment.parse(text));
  }

  /// @return the revision up to which requested changes are not listed; 0 if all are
  private long list(
      Connection cluster, StoreHistory store, @Nullable Moment begin, long last, ChangeLines lines)
      throws IOException, InterruptedException {
    long stored = store.oldestRevision() + 1;
    long first = begin == null ? (source.isGiven() ? 0 : stored) : firstRevision(store, begin);
    if (first > last + 1 && begin != null) {
      throw options.misuse("--since is later than --until");
    }
    long listed = Math.max(first, stored);
    ArchiveSource backups = source.archive(store);
    if (first < stored && stored > 2 && backups != null) {
      listed = listArchived(backups, store, begin, first, Math.min(last, stored - 1), lines);
    }
    boolean isPartial = listed > Math.max(first, 2) || (begin == null && listed > 2);
    if (isPartial) {
      err().println("Changes before " + store.describe(listed) + " are compacted, and not listed.");
    }
    if (Math.max(first, stored) <= last) {
      StoredChanges.read(cluster, store, Math.max(first, stored), last, lines);
    }
    return isPartial ? listed - 1 : 0;
  }

  private long revisionAt(StoreHistory store, Moment moment) {
    var found = store.find(moment);
    if (!found.warning().isEmpty()) {
      err().println("Note: " + found.warning());
    }
    return found.revision();
  }

  /// The first revision to list; 0 if the moment is before the times that the cluster has.
  private long firstRevision(StoreHistory store, Moment begin) {
    try {
      return revisionAt(store, begin) + (begin instanceof Moment.Revision ? 0 : 1);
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
      ArchiveSource backups,
      StoreHistory store,
      @Nullable Moment begin,
      long first,
      long last,
      ChangeLines lines)
      throws IOException {
    try {
      Archive archive = backups.openChanges(last);
      long from = first == 0 && begin != null ? firstRevision(archive, begin, store) : first;
      return listSpans(archive, store, from, last, lines);
    } catch (IOException | HistoryException lacking) {
      if (source.isGiven()) {
        throw lacking;
      }
      if (lacking instanceof NoBackupException) {
        err()
            .println(
                "The member's --backup-dir has no backup of this cluster, as seen from this"
                    + " machine: "
                    + backups.location());
      } else {
        archiveFailure = ExitCodes.reason(lacking);
      }
      return store.oldestRevision() + 1;
    }
  }

  /// Lists the changes before, between and after the gaps, and returns as [#listArchived] does.
  private long listSpans(
      Archive archive, StoreHistory store, long first, long last, ChangeLines lines)
      throws IOException {
    var ends = new TreeSet<>(List.of(last));
    archive.spans().forEach(span -> ends.add(Math.min(last, span.toRevision())));
    long listed = 0;
    long next = Math.max(1, first);
    for (long end : ends) {
      long start = end < next ? 0 : archive.changesBeginAt(end);
      if (start > 0) {
        start = Math.max(start, next);
        reportGap(listed, next, start);
        listed = listed == 0 ? start : listed;
        marks.addAll(archive.marks(start, end));
        archive.changes(store.range(), start, end, lines);
        next = end + 1;
      }
    }
    reportGap(listed, next, last + 1);
    return listed == 0 ? store.oldestRevision() + 1 : listed;
  }

  /// Reports the revisions from `first` to before `end`, unless the list has not begun.
  private void reportGap(long listed, long first, long end) {
    if (listed > 0 && first < end) {
      hasGap = true;
      err()
          .println(
              "The changes of revisions %d to %d are not in the archive, and not listed."
                  .formatted(first, end - 1));
    }
  }

  private static long firstRevision(Archive archive, Moment begin, StoreHistory store)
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

  private @Nullable TimeMark markOf(StoreHistory store, long revision) {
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

  private PrintWriter err() {
    return spec.commandLine().getErr();
  }
}
