package sampo.cli.kv;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.backup.archive.Archive;
import sampo.backup.file.BackupFile;
import sampo.backup.past.ArchiveSource;
import sampo.backup.past.StoreHistory;
import sampo.backup.undo.Action;
import sampo.backup.undo.GuardedWrites;
import sampo.backup.undo.Revisions;
import sampo.backup.undo.StoredKeys;
import sampo.backup.undo.Tally;
import sampo.backup.undo.Undo;
import sampo.backup.undo.UndoStep;
import sampo.backup.undo.WrittenKeys;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ExitCodes;
import sampo.cli.output.OutputFormat;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.InputLines;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.tools.client.Connection;

/// `sampo undo`.
///
/// 1. With `--revision`, the changes since tell the [WrittenKeys].
/// 2. [PastSourceOptions] finds the past state.
/// 3. [Undo] compares it with the current one. The steps that write go to a [StepFile].
/// 4. The user sees the preview and confirms it.
/// 5. [GuardedWrites] runs the steps of the file.
@Command(
    name = "undo",
    description = {
      "Brings keys back to a past time, or takes back one revision, while the cluster runs.",
      "Shows what it would write, and asks. By default it only restores deleted keys."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class UndoCommand implements Callable<Integer> {

  private static final long PROGRESS_NANOS = Duration.ofSeconds(1).toNanos();

  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private PrefixArgument keys = new PrefixArgument();
  @Mixin private PastSourceOptions source = new PastSourceOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--to", paramLabel = "WHEN", description = "RFC 3339, 14:01, 10m, or a revision.")
  private @Nullable String to;

  @Option(
      names = "--revision",
      paramLabel = "REV",
      description = "Take back only this line of \"sampo history\": 424, or 402-423.")
  private @Nullable String revision;

  @Option(names = "--revert-changed", description = "Also revert the keys changed since.")
  private boolean revertChanged;

  @Option(names = "--remove-newer", description = "Also delete the keys created since.")
  private boolean removeNewer;

  @Option(names = "--include-locks", description = "Also write the keys of locks and elections.")
  private boolean includeLocks;

  @Option(names = "--values", description = "Show the past and the current values.")
  private boolean values;

  @Option(names = "--list", description = "Print a line for every key.")
  private boolean list;

  @Option(names = "--dry-run", description = "Only show the preview.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask.")
  private boolean yes;

  private Tally planned = new Tally();
  private final Tally done = new Tally();
  private long pastRevision;
  private long planRevision;
  private long progressShown = System.nanoTime();

  @Override
  public Integer call() throws IOException, InterruptedException {
    KeyRange range = options.checked(keys::range);
    boolean isFile = options.checked(source::isGiven) && source.isFile();
    Revisions only = revision == null ? null : options.checked(() -> revisions(isFile));
    Moment moment =
        only == null ? options.checked(() -> moment(isFile)) : new Moment.Revision(only.before());
    boolean isJson = options.format() == OutputFormat.json;
    if (!isJson && options.format() != OutputFormat.simple) {
      throw options.format().unsupported();
    }
    var report = new UndoReport(isJson ? System.err : System.out, values);
    try (Connection cluster = options.connect();
        var steps = new StepFile(BackupFile.temporaryDirectory())) {
      var run = new Run(cluster, new ClusterKeyspace(cluster), steps, report);
      planAcrossCompaction(run, range, moment, only, !isFile);
      report.preview(planned);
      if (planned.writes() == 0 || dryRun) {
        report.out().println(planned.writes() == 0 ? "Nothing to write." : "Nothing was written.");
      } else {
        confirm();
        write(run.keyspace(), steps, report);
      }
    }
    if (isJson) {
      System.out.println(json());
    }
    if (done.count(Action.DENIED) > 0) {
      throw new CommandFailed(
          CommandFailed.FAILED,
          "%s, after %d of %d keys. For the skipped keys, run the command as another user"
              .formatted(
                  ExitCodes.reason(EtcdError.PERMISSION_DENIED.exception()),
                  done.writes(),
                  planned.writes()));
    }
    return done.count(Action.TOO_LARGE) == 0 ? 0 : CommandFailed.FAILED;
  }

  /// The resources of one run of the command.
  private record Run(
      Connection cluster, ClusterKeyspace keyspace, StepFile steps, UndoReport report) {}

  private Revisions revisions(boolean isFile) {
    if (to != null || removeNewer) {
      throw new IllegalArgumentException("--revision excludes --to and --remove-newer");
    }
    if (isFile || source.isForeign()) {
      throw new IllegalArgumentException(
          "--revision needs all changes since: --from must be the --backup-dir of this cluster");
    }
    return Revisions.parse(String.valueOf(revision));
  }

  private @Nullable Moment moment(boolean isFile) {
    if (to == null && !isFile) {
      throw new IllegalArgumentException(
          "--to is needed, with " + Moment.FORMS + "; or --revision, to take back one change");
    }
    return to == null ? null : Moment.parse(to);
  }

  /// If a compaction overtakes the comparison, it begins once more, and finds the next source.
  ///
  /// @param mayRetry false for a backup file, which may be a pipe
  private void planAcrossCompaction(
      Run run, KeyRange range, @Nullable Moment moment, @Nullable Revisions only, boolean mayRetry)
      throws IOException, InterruptedException {
    try {
      plan(run, new StoreHistory(run.keyspace(), range), moment, only);
    } catch (EtcdException rejected) {
      if (rejected.error() != EtcdError.COMPACTED) {
        throw rejected;
      }
      String problem = "a compaction has removed a revision that was being read";
      if (!mayRetry) {
        throw new CommandFailed(
            CommandFailed.FAILED, problem + ". Nothing was written: run the command again");
      }
      run.report().out().println("Note:   " + problem + ", so the comparison begins again.");
      planned = new Tally();
      run.steps().clear();
      planAcrossCompaction(run, range, moment, only, false);
    }
  }

  private void plan(Run run, StoreHistory store, @Nullable Moment moment, @Nullable Revisions only)
      throws IOException, InterruptedException {
    WrittenKeys written = only == null ? null : writtenKeys(run.cluster(), store, only);
    KeyRange range = written == null ? store.range() : written.range();
    if (range == null) {
      run.report().out().println("Revision " + only + " has written none of these keys.");
      return;
    }
    try (var past = source.find(run.keyspace(), store, range, moment)) {
      if (only != null) {
        run.report().out().println("Undo:   only revision " + only);
      }
      past.notes().forEach(run.report().out()::println);
      pastRevision = past.revision();
      if (past.isStandIn() && (revertChanged || removeNewer)) {
        throw new CommandFailed(
            CommandFailed.FAILED,
            "going back to that older state would also discard writes from before the given time."
                + " If that is wanted, give --to "
                + pastRevision);
      }
      var wish = new Undo.Options(revertChanged, removeNewer, includeLocks);
      // The written keys are known up to the revision at which the command began.
      long current = only == null ? 0 : store.header().getRevision();
      planRevision =
          new Undo(run.keyspace(), range, wish, written == null ? null : written::of)
              .plan(past.keys(), current, step -> collect(step, run));
      if (only == null && areBothEmpty(store)) {
        run.report().noKeys(range);
      }
    }
  }

  private void collect(UndoStep step, Run run) {
    planned.accept(step);
    if (step.action().writes()) {
      run.steps().accept(step);
    }
    if (list) {
      run.report().list(step);
    }
    showProgress("comparing: %d keys to write so far", planned);
  }

  /// Reads all changes from the revisions on: the compacted ones from the archive.
  private WrittenKeys writtenKeys(Connection cluster, StoreHistory store, Revisions only)
      throws IOException, InterruptedException {
    long current = store.header().getRevision();
    if (only.last() > current) {
      throw HistoryException.futureRevision(only.last(), current);
    }
    var written = new WrittenKeys(only);
    long compacted = store.oldestRevision();
    if (only.first() <= compacted) {
      ArchiveSource backups = source.archive(store);
      Archive archive = backups == null ? null : backups.openChanges(compacted);
      long begin = archive == null ? 0 : archive.changesBeginAt(compacted);
      if (archive == null || begin == 0 || begin > only.first()) {
        throw HistoryException.tooOld(
            ("revision %s is compacted, and no continuous archive has all changes since. To go back"
                    + " to the state before it, give --to %d or a time")
                .formatted(only, only.before()));
      }
      archive.changes(store.range(), only.first(), compacted, written);
    }
    if (compacted < current) {
      StoredChanges.read(cluster, store, Math.max(only.first(), compacted + 1), current, written);
    }
    return written;
  }

  /// Without steps the past and the current state are equal, so it suffices to read one.
  private boolean areBothEmpty(StoreHistory store) {
    return planned.isEmpty()
        && new StoredKeys(store.keyspace(), store.range(), planRevision).next().isEmpty();
  }

  private void confirm() {
    if (yes) {
      return;
    }
    err().print("Write " + UndoReport.keys(planned.writes()) + "? [y/N] ");
    err().flush();
    String reply = new InputLines(System.in).next();
    if (reply == null) {
      err().println();
    }
    if (reply == null || !reply.matches("(?i)y|yes")) {
      throw new CommandFailed(
          CommandFailed.FAILED, "not confirmed, so nothing was written. In a script, give --yes");
    }
  }

  private void write(ClusterKeyspace keyspace, StepFile steps, UndoReport report)
      throws IOException {
    // Printed first, so that it is on the screen also after an interruption.
    report
        .out()
        .println(
            "To take this undo back: --to %d --revert-changed --remove-newer"
                .formatted(planRevision));
    String progress = "writing: %d of " + planned.writes() + " keys";
    Consumer<UndoStep> outcomes =
        step -> {
          done.accept(step);
          if (list && !step.action().writes()) {
            report.list(step);
          }
          showProgress(progress, done);
        };
    try (var writes = new GuardedWrites(keyspace, outcomes)) {
      steps.replay(writes);
      writes.finish();
    } catch (RuntimeException failed) {
      throw new CommandFailed(
          CommandFailed.FAILED,
          "%s, after %d of %d keys. To continue, run the command again with %s"
              .formatted(
                  ExitCodes.reason(failed),
                  done.writes(),
                  planned.writes(),
                  revision == null ? "--to " + pastRevision : "--revision " + revision));
    }
    report.result(done);
  }

  private synchronized void showProgress(String format, Tally tally) {
    long now = System.nanoTime();
    if (now - progressShown >= PROGRESS_NANOS) {
      progressShown = now;
      err().println(format.formatted(tally.writes()));
    }
  }

  private PrintWriter err() {
    return spec.commandLine().getErr();
  }

  private JsonObject json() {
    var json = new JsonObject();
    json.addProperty("to_revision", pastRevision);
    json.addProperty("revision_before", planRevision);
    json.add("planned", UndoReport.json(planned));
    json.add("done", UndoReport.json(done));
    return json;
  }
}
