package sampo.cli.kv;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.Connection;
import sampo.cli.connect.ExitCodes;
import sampo.cli.output.OutputFormat;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.InputLines;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.history.Moment;
import sampo.state.backup.BackupFile;
import sampo.undo.Action;
import sampo.undo.GuardedWrites;
import sampo.undo.Step;
import sampo.undo.StoredKeys;
import sampo.undo.Tally;
import sampo.undo.Undo;

/// `sampo undo`.
///
/// 1. [PastSource] finds the past state.
/// 2. [Undo] compares it with the current one. The steps that write go to a [StepFile].
/// 3. The user sees the preview and confirms it.
/// 4. [GuardedWrites] runs the steps of the file.
@Command(
    name = "undo",
    description = {
      "Brings keys back to a past time, while the cluster runs.",
      "Shows what it would write, and asks. By default it only restores deleted keys."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class UndoCommand implements Callable<Integer> {

  private static final long PROGRESS_NANOS = Duration.ofSeconds(1).toNanos();

  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private PrefixArgument keys = new PrefixArgument();
  @Mixin private PastSource source = new PastSource();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--to", paramLabel = "WHEN", description = "RFC 3339, 14:01, 10m, or a revision.")
  private @Nullable String to;

  @Option(names = "--revert-changed", description = "Also revert the keys changed since.")
  private boolean revertChanged;

  @Option(names = "--remove-newer", description = "Also delete the keys created since.")
  private boolean removeNewer;

  @Option(names = "--list", description = "Print a line for every key.")
  private boolean list;

  @Option(names = "--dry-run", description = "Only show the preview.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask.")
  private boolean yes;

  private final Tally planned = new Tally();
  private final Tally done = new Tally();
  private long pastRevision;
  private long planRevision;
  private long progressShown = System.nanoTime();

  @Override
  public Integer call() throws IOException {
    KeyRange range = options.checked(keys::range);
    boolean isFile = options.checked(source::isGiven) && source.isFile();
    Moment moment = options.checked(() -> moment(isFile));
    boolean isJson = options.format() == OutputFormat.json;
    if (!isJson && options.format() != OutputFormat.simple) {
      throw options.format().unsupported();
    }
    var report = new UndoReport(isJson ? System.err : System.out);
    try (Connection cluster = options.connect();
        var steps = new StepFile(BackupFile.temporaryDirectory())) {
      var store = new ClusterHistory(cluster, range);
      plan(store, moment, steps, report);
      report.preview(planned);
      if (planned.writes() == 0 || dryRun) {
        report.out().println(planned.writes() == 0 ? "Nothing to write." : "Nothing was written.");
      } else {
        confirm();
        write(store, steps, report);
      }
    }
    if (isJson) {
      System.out.println(json());
    }
    return done.count(Action.TOO_LARGE) == 0 ? 0 : CommandFailed.FAILED;
  }

  private @Nullable Moment moment(boolean isFile) {
    if (to == null && !isFile) {
      throw new IllegalArgumentException("--to is needed, with " + Moment.FORMS);
    }
    return to == null ? null : Moment.parse(to, ZonedDateTime.now(ZoneId.systemDefault()));
  }

  private void plan(
      ClusterHistory store, @Nullable Moment moment, StepFile steps, UndoReport report)
      throws IOException {
    try (var past = source.find(store, moment)) {
      past.notes().forEach(report.out()::println);
      pastRevision = past.revision();
      if (past.isStandIn() && (revertChanged || removeNewer)) {
        throw new CommandFailed(
            CommandFailed.FAILED,
            "going back to that older state would also discard writes from before the given time."
                + " If that is wanted, give --to "
                + pastRevision);
      }
      Consumer<Step> collect =
          step -> {
            planned.accept(step);
            if (step.action().writes()) {
              steps.accept(step);
            }
            if (list) {
              report.list(step);
            }
            showProgress("comparing: %d keys to write so far", planned);
          };
      var undo =
          new Undo(store.keyspace(), store.range(), new Undo.Options(revertChanged, removeNewer));
      planRevision = undo.plan(past.keys(), 0, collect);
      if (areBothEmpty(store)) {
        report.noKeys(store.range());
      }
    } catch (EtcdException rejected) {
      throw rejected.error() == EtcdError.COMPACTED
          ? new CommandFailed(
              CommandFailed.FAILED,
              "a compaction has removed a revision that was being read. Nothing was written: run"
                  + " the command again")
          : rejected;
    }
  }

  /// Without steps the past and the current state are equal, so it suffices to read one.
  private boolean areBothEmpty(ClusterHistory store) {
    return planned.isEmpty()
        && new StoredKeys(store.keyspace(), store.range(), planRevision).next().isEmpty();
  }

  private void confirm() {
    if (yes) {
      return;
    }
    err()
        .print(
            "Write " + planned.writes() + (planned.writes() == 1 ? " key" : " keys") + "? [y/N] ");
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

  private void write(ClusterHistory store, StepFile steps, UndoReport report) throws IOException {
    // Printed first, so that it is on the screen also after an interruption.
    report
        .out()
        .println(
            "To take this undo back: --to %d --revert-changed --remove-newer"
                .formatted(planRevision));
    String progress = "writing: %d of " + planned.writes() + " keys";
    Consumer<Step> outcomes =
        step -> {
          done.accept(step);
          if (list && !step.action().writes()) {
            report.list(step);
          }
          showProgress(progress, done);
        };
    try (var writes = new GuardedWrites(store.keyspace(), outcomes)) {
      steps.replay(writes);
      writes.finish();
    } catch (RuntimeException failed) {
      throw new CommandFailed(
          CommandFailed.FAILED,
          "%s, after %d of %d keys. To continue, run the command again with --to %d"
              .formatted(ExitCodes.reason(failed), done.writes(), planned.writes(), pastRevision));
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
