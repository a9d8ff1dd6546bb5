package sampo.state.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.authpb.User;
import sampo.fairness.Backlog;
import sampo.fairness.FairQueue;
import sampo.fairness.Flow;
import sampo.fairness.Priority;
import sampo.util.threads.Threads;

/// Hashes and checks passwords with bcrypt. Since bcrypt is slow by design, this happens on
/// separate threads, which the clients share equally.
///
/// After a successful check, the password is cached as an HMAC, so that a client that authenticates
/// often needs bcrypt only once. The key of the HMAC is random and never leaves this process. A
/// cached password is valid only for the bcrypt hash that it was checked against. For an unknown
/// user the same work is done as for a known one, so that the duration does not reveal which users
/// exist. Thread-safe.
public final class Passwords implements AutoCloseable {

  /// The limits.
  ///
  /// @param cost the cost of bcrypt, 4 to 31 (etcd's `--bcrypt-cost`); each increment doubles the
  ///   work
  /// @param threads the number of threads that hash passwords
  /// @param maxWaiting the most passwords that may wait for a thread; beyond that, those of the
  ///   client with the most fail with TOO_MANY_REQUESTS
  /// @param remembered the number of users whose password is cached; 0 turns the cache off
  public record Limits(int cost, int threads, int maxWaiting, int remembered) {
    public Limits {
      if (cost < BCrypt.MIN_COST
          || cost > BCrypt.MAX_COST
          || threads < 1
          || maxWaiting < 1
          || remembered < 0) {
        throw new IllegalArgumentException(
            "a bcrypt cost of 4 to 31, threads and places to wait are needed: " + this);
      }
    }
  }

  /// A password that matched a bcrypt hash, as an HMAC.
  private record Right(ByteString hash, byte[] mac) {}

  /// The most bytes of a password that bcrypt reads.
  public static final int MAX_BYTES = 72;

  private static final String MAC = "HmacSHA256";

  /// The end of a valid bcrypt hash for which no password is known.
  private static final String UNKNOWN_USER_HASH = "$" + "abcdefghijklmnopqrstuu" + "a".repeat(31);

  private final BCrypt.Version version = BCrypt.Version.VERSION_2A;
  private final Limits limits;
  private final ThreadPoolExecutor threads;

  /// Completing a future runs its work.
  private final FairQueue<CompletableFuture<@Nullable Void>> waiting = new FairQueue<>(_ -> {});

  private final SecretKeySpec key;
  private final Cache<String, Right> right;

  public Passwords(Limits limits) {
    this.limits = limits;
    this.threads =
        new ThreadPoolExecutor(
            limits.threads(),
            limits.threads(),
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Threads.numbered("passwords"));
    threads.allowCoreThreadTimeOut(true);
    var secret = new byte[32];
    new SecureRandom().nextBytes(secret);
    this.key = new SecretKeySpec(secret, MAC);
    this.right =
        Caffeine.newBuilder().maximumSize(limits.remembered()).executor(Runnable::run).build();
  }

  /// Computes the bcrypt hash of a password in base64, as it is written to the log.
  ///
  /// Fails with PASSWORD_TOO_LONG (more than 72 bytes in UTF-8) or TOO_MANY_REQUESTS.
  public CompletableFuture<String> hash(String password, Flow flow) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_BYTES) {
      return CompletableFuture.failedFuture(EtcdError.PASSWORD_TOO_LONG.exception());
    }
    return later(
        flow,
        () -> false,
        () -> {
          var hasher = BCrypt.with(version, LongPasswordStrategies.none());
          return Base64.getEncoder().encodeToString(hasher.hash(limits.cost(), bytes));
        });
  }

  /// Returns whether a user has this password; false if the user is null.
  ///
  /// Fails with TOO_MANY_REQUESTS.
  ///
  /// @param isAbandoned whether the client no longer waits, so that the check is dropped
  public CompletableFuture<Boolean> isRight(
      @Nullable User user, String password, Flow flow, BooleanSupplier isAbandoned) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    ByteString own = user == null ? ByteString.EMPTY : user.getPassword();
    ByteString hash = own.isEmpty() ? unknownUserHash() : own;
    String name = user == null ? "" : user.getName();
    byte[] mac = mac(bytes);
    var cached = right.getIfPresent(name);
    if (cached != null && cached.hash.equals(hash) && MessageDigest.isEqual(cached.mac, mac)) {
      return CompletableFuture.completedFuture(true);
    }
    return later(
        flow,
        isAbandoned,
        () -> {
          boolean matches = matches(bytes, hash) && !own.isEmpty();
          if (matches) {
            right.put(name, new Right(hash, mac));
          }
          return matches;
        });
  }

  private boolean matches(byte[] password, ByteString hash) {
    byte[] seen = password.length > MAX_BYTES ? Arrays.copyOf(password, MAX_BYTES) : password;
    var verifyer = BCrypt.verifyer(version, LongPasswordStrategies.none());
    return verifyer.verify(seen, hash.toByteArray()).verified && seen.length == password.length;
  }

  private ByteString unknownUserHash() {
    return ByteString.copyFromUtf8(
        String.format(Locale.ROOT, "$2a$%02d", limits.cost()) + UNKNOWN_USER_HASH);
  }

  private byte[] mac(byte[] password) {
    try {
      var mac = Mac.getInstance(MAC);
      mac.init(key);
      return mac.doFinal(password);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every JDK has " + MAC, impossible);
    }
  }

  private <T> CompletableFuture<T> later(Flow flow, BooleanSupplier isAbandoned, Supplier<T> work) {
    var turn = new CompletableFuture<@Nullable Void>();
    var result =
        turn.thenApply(_ -> {
          if (isAbandoned.getAsBoolean()) {
            throw EtcdError.TIMEOUT.exception();
          }
          return work.get();
        });
    FairQueue.Waiting<CompletableFuture<@Nullable Void>> rejected;
    synchronized (waiting) {
      waiting.add(turn, flow, Priority.BULK, 1, System.nanoTime(), FairQueue.NO_TIMEOUT);
      rejected = waiting.size() > limits.maxWaiting() ? waiting.rejectHeaviest() : null;
    }
    if (rejected != null) {
      rejected.item().completeExceptionally(EtcdError.TOO_MANY_REQUESTS.exception());
      return result;
    }
    try {
      threads.execute(this::runNext);
    } catch (RejectedExecutionException stopped) {
      turn.completeExceptionally(EtcdError.STOPPED.exception());
    }
    return result;
  }

  /// Runs the work whose turn it is. The threads have one such task for each that waits.
  private void runNext() {
    FairQueue.Waiting<CompletableFuture<@Nullable Void>> next;
    synchronized (waiting) {
      next = waiting.poll(System.nanoTime());
    }
    if (next != null) {
      next.item().complete(null);
    }
  }

  /// The clients whose passwords wait for a thread.
  public Backlog backlog() {
    synchronized (waiting) {
      return waiting.backlog(System.nanoTime());
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
