package sampo.node.tasks;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.config.InvalidSettings;
import sampo.etcd.authpb.User;
import sampo.fairness.Flow;
import sampo.monitoring.insight.Diagnosis;
import sampo.monitoring.insight.FileDiagnosis;
import sampo.service.request.Permissions;
import sampo.state.auth.Passwords;

/// Compares the file with the password of root with the user root, when somebody asks for the
/// findings. That changes nothing, and needs bcrypt only once after a change of either.
public final class RootPasswordCheck implements Consumer<Diagnosis> {

  /// A report may not take much longer. The next one has the result of a slower comparison.
  private static final Duration WAIT = Duration.ofSeconds(1);

  private record Comparison(ByteString hash, String password, CompletableFuture<Boolean> isRight) {}

  private final Path file;
  private final Permissions permissions;
  private final Passwords passwords;
  private @Nullable Comparison last;

  public RootPasswordCheck(Path file, Permissions permissions, Passwords passwords) {
    this.file = file.toAbsolutePath();
    this.permissions = permissions;
    this.passwords = passwords;
  }

  @Override
  public void accept(Diagnosis found) {
    var state = permissions.state();
    var root = state.users().get("root");
    if (!state.enabled() || root == null || root.getPassword().isEmpty()) {
      return;
    }
    try {
      if (!compare(root, RootUser.read(file)).get(WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
        new FileDiagnosis(found).rootPassword(file);
      }
    } catch (InvalidSettings unreadable) {
      new FileDiagnosis(found).rootPassword(file);
    } catch (ExecutionException | TimeoutException busy) {
      return;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized CompletableFuture<Boolean> compare(User root, String password) {
    if (last == null
        || last.isRight.isCompletedExceptionally()
        || !last.hash.equals(root.getPassword())
        || !last.password.equals(password)) {
      var isRight = passwords.isRight(root, password, Flow.LOCAL, () -> false);
      last = new Comparison(root.getPassword(), password, isRight);
    }
    return last.isRight;
  }
}
