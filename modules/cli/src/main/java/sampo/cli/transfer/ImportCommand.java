package sampo.cli.transfer;

import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.process.ProgressBar;
import sampo.cli.process.StopSignals;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.tools.client.Connection;
import sampo.tools.client.Dial;
import sampo.tools.copy.ClusterEndpoints;
import sampo.tools.copy.Copy;
import sampo.util.text.Characters;

/// `sampo import`: copies a running cluster into this one.
@Command(
    name = "import",
    description = {
      "Copies the keys, leases, users and roles of a running etcd or Sampo (the source, --from)"
          + " into the cluster of --endpoints (the target). Follows the changes until Ctrl+C, then"
          + " compares both clusters and reports that they are equal.",
      "To move, stop the clients of the source, press Ctrl+C, and start them with the target.",
      "If another client writes to the target, the import stops and keeps that write.",
      "After a failure or an interruption, the same command resumes. The key sampo-import records"
          + " what was copied; it expires a week after the last import.",
      "Revisions, versions and history are not copied, and passwords cannot be read: set them with"
          + " etcdctl user passwd. A backup keeps all of these, which Kubernetes needs: see sampo"
          + " snapshot.",
      "Only keys with leases, as of locks and elections, keep the order of their creation.",
      "Exits with 1 also if the source changed during the last comparison."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class ImportCommand implements Callable<Integer> {

  private static final String NOT_KEPT =
      "note: an import does not keep revisions, versions, history, the order of modifications, or"
          + " the order in which keys without a lease were created. Keys with leases, as of locks"
          + " and elections, keep their order of creation";
  private static final String LOWER_REVISION =
      "warning: the target has a lower revision than the source. A watch that resumes there misses"
          + " events without an error, and fencing tokens go down: restart all clients, or move by"
          + " backup (docs/start/moving.md)";
  private static final String KUBERNETES =
      "warning: the source seems to have the keys of Kubernetes, whose resource versions are"
          + " revisions. After an import, API servers and controllers can use outdated objects"
          + " without an error: move by backup (docs/start/moving.md)";

  @Mixin private SourceOptions source = new SourceOptions();

  @Option(
      names = "--once",
      description = "Exit as soon as both clusters are equal, without following.")
  private boolean once;

  @Option(
      names = "--merge",
      description =
          "Copy into a cluster that has keys, leases, users or roles. Those that the source has too"
              + " are replaced, and the others are kept. Only a write to one of the former stops"
              + " the running import.")
  private boolean merge;

  @Mixin private ClientOptions options = new ClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  private final AtomicBoolean isOver = new AtomicBoolean();

  @Override
  public Integer call() throws ReflectiveOperationException {
    Dial dial = source.dial(options);
    var from = new ClusterEndpoints(source.endpoints(options), dial, options.commandTimeout());
    var to = new ClusterEndpoints(options.endpoints(), options.dial(), options.commandTimeout());
    requireReachable(options.connect(from.members(), dial));
    requireReachable(options.connect());
    var progress = ProgressBar.onTerminal();
    try (var copy = Copy.begin(from, to, merge, new Report(progress))) {
      MemoryWarning.beforeImport(copy.indexBytes(), options, spec.commandLine().getErr());
      warn(NOT_KEPT, progress);
      if (copy.hasKubernetesKeys()) {
        warn(KUBERNETES, progress);
      }
      copy.copy();
      boolean isCurrent = compare(copy, progress);
      if (!once) {
        StopSignals.onSignal("INT", this::end);
        StopSignals.onSignal("TERM", this::end);
        say("following the changes; stop the clients of the other cluster, then press Ctrl+C");
        copy.follow(isOver::get);
        isCurrent = compare(copy, progress);
      }
      if (!isCurrent) {
        warn("the other cluster has newer changes: its clients still write", progress);
      }
      return isCurrent ? 0 : 1;
    } finally {
      progress.ifPresent(ProgressBar::clear);
    }
  }

  /// The warning comes first, so that the result stays the last line.
  private boolean compare(Copy copy, Optional<ProgressBar> progress) {
    if (copy.lowersRevision()) {
      warn(LOWER_REVISION, progress);
    }
    return copy.awaitEqual();
  }

  private void warn(String line, Optional<ProgressBar> progress) {
    progress.ifPresent(ProgressBar::clear);
    spec.commandLine().getErr().println(line);
  }

  /// Fails at once if no member can be reached. Later on, a copy waits for them.
  private static void requireReachable(Connection cluster) {
    try (cluster) {
      var _ = cluster.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    } catch (StatusRuntimeException rejected) {
      // It responds. The copy will report what is wrong, and in which cluster.
    }
  }

  /// The first signal ends the copy after a last comparison, and the second one at once.
  private void end() {
    if (isOver.getAndSet(true)) {
      Runtime.getRuntime().halt(StopSignals.INTERRUPTED);
    }
  }

  private void say(String line) {
    spec.commandLine().getOut().println(line);
  }

  /// Prints how far the copy is.
  private final class Report implements Copy.Listener {

    private final Optional<ProgressBar> progress;

    Report(Optional<ProgressBar> progress) {
      this.progress = progress;
    }

    @Override
    public void onProgress(String work, double done) {
      progress.ifPresent(bar -> bar.show(work, done));
    }

    @Override
    public void onCopied(long keys, int leases) {
      line("copied %s and %s".formatted(count(keys, "key"), count(leases, "lease")));
    }

    @Override
    public void onUsersAdded(List<String> users) {
      line(
          "copied %s without a password, because no request returns it: etcdctl user passwd"
                  .formatted(count(users.size(), "user"))
              + " NAME sets one for "
              + String.join(", ", users.stream().map(Characters::visible).toList()));
    }

    @Override
    public void onEqual(long keys, long revision) {
      line(
          "both clusters are equal: %s at revision %d there"
              .formatted(count(keys, "key"), revision));
    }

    @Override
    public void onFollowing(long revision) {
      progress.ifPresent(bar -> bar.say("following, at revision " + revision));
    }

    private static String count(long number, String what) {
      return number + " " + what + (number == 1 ? "" : "s");
    }

    private void line(String text) {
      progress.ifPresent(ProgressBar::clear);
      say(text);
    }
  }
}
