package sampo.node.tasks;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import sampo.config.ApplicationConf;
import sampo.config.AuthSettings;
import sampo.config.InvalidSettings;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.authpb.User;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthStatusRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.service.Auth;
import sampo.service.request.Caller;
import sampo.service.request.Permissions;
import sampo.state.auth.Passwords;
import sampo.storage.IoFailure;
import sampo.tls.SecretLines;
import sampo.util.text.TextDecoder;
import sampo.util.text.Verbatim;
import sampo.util.threads.Failures;

/// Enables authentication for a member that has a root password, which serves no client until then.
///
/// 1. A linearizable read shows whether authentication is on. If it is, nothing changes: the
///    password is only the initial one. With `sampo.auth.reset-root-password`, root gets it if a
///    login with it fails.
/// 2. Otherwise the user `root` gets the password and the role `root`. A user that was added
///    without a password cannot get one, so it is deleted and added again, with its roles.
/// 3. Authentication is enabled.
///
/// Several members may run these steps at once, and a failure repeats them.
public final class RootUser {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final String ROOT = "root";
  private static final String RESET = "sampo.auth.reset-root-password";
  private static final Caller MEMBER = Caller.inside(Runnable::run);

  /// Is rejected if another member has enabled authentication meanwhile.
  private static final Caller ANONYMOUS = new Caller(Runnable::run, Caller.Credentials.NONE);

  private final Auth auth;
  private final Permissions permissions;
  private final String password;

  /// The origin of the password; empty if that is no file.
  private final String file;

  /// Whether the password of root is still to be compared and replaced.
  private volatile boolean resets;

  private final AtomicBoolean running = new AtomicBoolean();
  private volatile String lastFailure = "";

  private RootUser(
      Auth auth, Permissions permissions, String password, String file, boolean resets) {
    this.file = file;
    this.resets = resets;
    this.auth = auth;
    this.permissions = permissions;
    this.password = password;
  }

  /// Keeps clients out if there is a root password. Call this before any port is open.
  ///
  /// @return null without a root password
  /// @throws InvalidSettings if the file with the password is unreadable or empty
  public static @Nullable RootUser of(
      AuthSettings settings, Config config, Auth auth, Permissions permissions) {
    String file = settings.effectivePasswordFile(config);
    String password = password(file, config);
    if (password.isEmpty()) {
      return null;
    }
    if (!file.isEmpty() && password.lines().count() > 1) {
      LOGGER.warn("all lines of {} together are the password of root, also comments", file);
    }
    Verbatim.doubtOfPassword(password)
        .ifPresent(why -> LOGGER.warn("the password of root {}", why));
    permissions.serveNobodyUntilEnforced();
    return new RootUser(auth, permissions, password, file, config.getBoolean(RESET));
  }

  /// Rejects what [#of] would, before the member creates data, joins a cluster or wins an election.
  public static void requireUsable(AuthSettings settings) {
    var config = ApplicationConf.load();
    String file = settings.effectivePasswordFile(config);
    // The file has no effect once authentication is on, which shows only with a quorum.
    tooLong(file, password(file, config)).ifPresent(LOGGER::error);
  }

  private static Optional<String> tooLong(String file, String password) {
    int bytes = password.getBytes(StandardCharsets.UTF_8).length;
    return bytes <= Passwords.MAX_BYTES
        ? Optional.empty()
        : Optional.of(
            "the password of root%s has %d bytes, but a password can have at most %d: shorten it"
                .formatted(file.isEmpty() ? "" : " in " + file, bytes, Passwords.MAX_BYTES));
  }

  private static String password(String file, Config config) {
    String password =
        file.isEmpty() ? config.getString("sampo.auth.root-password") : read(Path.of(file));
    if (password.isEmpty() && config.getBoolean(RESET)) {
      throw new InvalidSettings(
          "SAMPO_RESET_ROOT_PASSWORD needs the new password in SAMPO_ROOT_PASSWORD_FILE");
    }
    return password;
  }

  static String read(Path file) {
    try {
      String password = TextDecoder.decode(Files.readAllBytes(file)).replaceFirst("[\r\n]+\\z", "");
      if (password.isEmpty()) {
        throw new InvalidSettings(file + " is empty: write the password of root into it");
      }
      return password;
    } catch (IOException unreadable) {
      throw new InvalidSettings("the password of root: " + IoFailure.explainFile(file, unreadable));
    }
  }

  /// Runs the steps unless they are running or done. Does not block.
  public void tick() {
    if ((permissions.servesClients() && !resets) || !running.compareAndSet(false, true)) {
      return;
    }
    var _ =
        auth.status(AuthStatusRequest.getDefaultInstance(), MEMBER)
            .thenCompose(status -> status.getEnabled() ? resetIfAsked() : enable())
            .thenRun(() -> resets = false)
            .whenComplete((_, failure) -> ended(failure));
  }

  /// A password that is right already stays, because a change ends the sessions of root.
  private CompletableFuture<Boolean> resetIfAsked() {
    if (!resets) {
      return CompletableFuture.completedFuture(true);
    }
    if (passwordlessRoot().isPresent()) {
      LOGGER.warn(
          "root was added with --no-password, and cannot get one while authentication is on. Log in"
              + " with its certificate, and remove SAMPO_RESET_ROOT_PASSWORD");
      return CompletableFuture.completedFuture(true);
    }
    var login = AuthenticateRequest.newBuilder().setName(ROOT).setPassword(password).build();
    return succeeds(auth.authenticate(login, MEMBER), EtcdError.AUTH_FAILED)
        .thenCompose(isRight -> isRight ? CompletableFuture.completedFuture(true) : reset());
  }

  private CompletableFuture<Boolean> reset() {
    requireNoComment();
    return setPassword(MEMBER)
        .thenApply(_ -> {
          LOGGER.warn("the password of root was reset: remove SAMPO_RESET_ROOT_PASSWORD");
          return true;
        });
  }

  /// Not checked at startup, because the file has no effect once authentication is on.
  private void requireNoComment() {
    if (!file.isEmpty() && SecretLines.isOnlyComments(password)) {
      throw new InvalidSettings(
          file + " has only a comment: replace it by the password of root, and restart");
    }
  }

  private CompletableFuture<Boolean> enable() {
    requireNoComment();
    // The member keeps running: it serves once another one has enabled authentication.
    var impossible = tooLong(file, password);
    if (impossible.isPresent()) {
      throw new InvalidSettings(impossible.get() + ", and restart");
    }
    warnIfSwitchedOff();
    var user = AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(password).build();
    var role = AuthRoleAddRequest.newBuilder().setName(ROOT).build();
    var replaced = passwordlessRoot();
    var roles = replaced.<List<String>>map(User::getRolesList).orElse(List.of());
    CompletableFuture<?> deleted =
        replaced.isEmpty()
            ? CompletableFuture.completedFuture(true)
            : auth.deleteUser(AuthUserDeleteRequest.newBuilder().setName(ROOT).build(), ANONYMOUS);
    return deleted
        .thenCompose(_ -> succeeds(auth.addUser(user, MEMBER), EtcdError.USER_ALREADY_EXISTS))
        .thenCompose(
            isNew -> isNew ? CompletableFuture.completedFuture(true) : setPassword(ANONYMOUS))
        .thenCompose(_ -> succeeds(auth.addRole(role, MEMBER), EtcdError.ROLE_ALREADY_EXISTS))
        .thenCompose(_ -> grant(roles))
        .thenCompose(_ -> grant(List.of(ROOT)))
        .thenCompose(_ -> auth.enable(AuthEnableRequest.getDefaultInstance(), MEMBER))
        .thenApply(_ -> {
          LOGGER.info("authentication is enabled, with the given password for the user root");
          return true;
        });
  }

  /// A root with its role has been set up before, so an operator may have run `auth disable`.
  private void warnIfSwitchedOff() {
    var root = permissions.state().users().get(ROOT);
    if (root != null && root.getRolesList().contains(ROOT) && lastFailure.isEmpty()) {
      LOGGER.warn(
          "authentication is off, and the user root exists. This member has a root password, so it"
              + " gives root that password and enables authentication. To keep it off, remove"
              + " --auth-root-password-file and SAMPO_ROOT_PASSWORD* from all members");
    }
  }

  private Optional<User> passwordlessRoot() {
    return Optional.ofNullable(permissions.state().users().get(ROOT))
        .filter(user -> user.getOptions().getNoPassword());
  }

  private CompletableFuture<Void> grant(List<String> roles) {
    return CompletableFuture.allOf(
        roles.stream()
            .map(role -> AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(role).build())
            .map(request -> auth.grantRole(request, MEMBER))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Boolean> setPassword(Caller caller) {
    var request = AuthUserChangePasswordRequest.newBuilder().setName(ROOT).setPassword(password);
    return auth.changePassword(request.build(), caller).thenApply(_ -> true);
  }

  private static CompletableFuture<Boolean> succeeds(
      CompletableFuture<?> call, EtcdError expected) {
    return call.thenApply(_ -> true)
        .exceptionallyCompose(failure ->
            Failures.cause(failure) instanceof EtcdException rejected
                    && rejected.error() == expected
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.failedFuture(failure));
  }

  private void ended(@Nullable Throwable failure) {
    String reason = failure == null ? "" : String.valueOf(Failures.cause(failure).getMessage());
    if (failure != null && !reason.equals(lastFailure) && !permissions.servesClients()) {
      LOGGER
          .atLevel(Failures.cause(failure) instanceof InvalidSettings ? Level.ERROR : Level.INFO)
          .log("serves no client until authentication is enabled; retries after: {}", reason);
    } else if (!reason.isEmpty() && !reason.equals(lastFailure) && resets) {
      LOGGER.warn("the password of root is not reset yet; retries after: {}", reason);
    }
    lastFailure = reason;
    running.set(false);
  }
}
