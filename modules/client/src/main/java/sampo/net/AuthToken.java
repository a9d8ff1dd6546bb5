package sampo.net;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The auth token of a user, for the Java client and the command line. Concurrent callers share one
/// login and its failure, and a failed login leaves the token as it was. Thread-safe.
///
/// A token is empty before the first login, and while authentication is disabled.
public final class AuthToken {

  private volatile Optional<String> token = Optional.empty();
  private boolean isValid;
  private @Nullable CompletableFuture<Optional<String>> login;

  /// The newest token, even if a member has rejected it.
  public Optional<String> last() {
    return token;
  }

  /// The newest token; empty if it was [invalidated][#invalidate].
  public synchronized Optional<String> valid() {
    return isValid ? token : Optional.empty();
  }

  public synchronized void set(Optional<String> issued) {
    token = issued;
    isValid = true;
  }

  /// Makes [#get] log in again, unless there is a newer token already.
  public synchronized void invalidate(Optional<String> rejected) {
    isValid &= !token.equals(rejected);
  }

  /// Returns the token, and logs in if there is no valid one.
  ///
  /// @param authenticate sends the password to a member
  public CompletableFuture<Optional<String>> get(
      Supplier<CompletionStage<Optional<String>>> authenticate) {
    var mine = new CompletableFuture<Optional<String>>();
    synchronized (this) {
      if (login != null) {
        return login;
      }
      if (isValid) {
        return CompletableFuture.completedFuture(token);
      }
      login = mine;
    }
    // As a stage, so that an exception of the supplier also ends the login.
    CompletableFuture.completedStage(authenticate)
        .thenCompose(Supplier::get)
        .whenComplete((issued, failure) -> {
          synchronized (this) {
            login = null;
            if (failure == null) {
              set(issued);
            }
          }
          boolean unused =
              failure == null ? mine.complete(issued) : mine.completeExceptionally(failure);
        });
    return mine;
  }
}
