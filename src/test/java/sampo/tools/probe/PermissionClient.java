package sampo.tools.probe;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.tools.verify.permissions.KeySpan;
import sampo.tools.verify.permissions.WatchDecision;

/// A client that creates watchers in the name of the user whose permissions change, at random
/// members.
///
/// A member may not have applied the latest changes yet. So the client sends a linearizable read to
/// the same member first: after that, the member knows all changes that were acknowledged before.
///
/// Then it writes to the keys for a while. An event counts as a decision of the member too: that
/// the user may read the keys of the watcher, at some time after the write was sent.
final class PermissionClient implements Runnable {

  private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_WATCHERS = 8;
  private static final int WRITES = 5;
  private static final String DENIED = "permission denied";

  /// A watcher that was created.
  ///
  /// @param since the member knows all permission changes that were acknowledged before this time
  private record Created(KeySpan keys, long since) {}

  private final int number;

  private final Plan plan;
  private final Endpoints endpoints;
  private final Recorder recorder;
  private final PermissionHistory permissions;
  private final BooleanSupplier isStopped;
  private final RandomGenerator random;
  private int writes;

  /// @param endpoints connections in the name of root
  PermissionClient(
      int number,
      Plan plan,
      Endpoints endpoints,
      Recorder recorder,
      PermissionHistory permissions,
      BooleanSupplier isStopped) {
    this.number = number;
    this.plan = plan;
    this.endpoints = endpoints;
    this.recorder = recorder;
    this.permissions = permissions;
    this.isStopped = isStopped;
    this.random = new SplittableRandom(plan.seed() * 131 + number);
  }

  @Override
  public void run() {
    try {
      while (!isStopped.getAsBoolean()) {
        Optional<String> user = permissions.user();
        if (user.isPresent()) {
          createWatchers(
              user.get(), endpoints.names().get(random.nextInt(endpoints.names().size())));
        }
        LockSupport.parkNanos(PAUSE_NANOS + random.nextLong(PAUSE_NANOS));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void createWatchers(String user, String endpoint) throws InterruptedException {
    var watchers = new ConcurrentHashMap<Long, Created>();
    Consumer<WatchResponse> others = response -> judgeLater(user, endpoint, watchers, response);
    try (UserWatchStream stream = UserWatchStream.open(endpoints.channel(endpoint), user, others)) {
      boolean isOpen =
          stream.create(watch(PermissionHistory.randomSpan(random)), TIMEOUT).isPresent();
      int count = 1 + random.nextInt(MAX_WATCHERS);
      for (int i = 0; i < count && isOpen && !isStopped.getAsBoolean(); i++) {
        long since = recorder.now();
        var _ = endpoints.call(endpoint, Keys.protectedByPermissions(plan).all(), plan.deadline());
        KeySpan keys = PermissionHistory.randomSpan(random);
        Optional<WatchResponse> response = stream.create(watch(keys), TIMEOUT);
        long received = recorder.now();
        isOpen = response.isPresent();
        response
            .filter(answer -> !answer.getCanceled())
            .ifPresent(answer -> watchers.put(answer.getWatchId(), new Created(keys, since)));
        response
            .flatMap(PermissionClient::isCreated)
            .map(created -> new WatchDecision(user, endpoint, since, received, keys, created))
            .ifPresent(permissions::addDecision);
      }
      for (int i = 0; i < WRITES && isOpen && !isStopped.getAsBoolean(); i++) {
        String value = "guest-" + number + "." + writes++;
        var _ =
            endpoints.call(
                endpoint, permissions.put(random, value, recorder.now()), plan.deadline());
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (StatusRuntimeException noAnswer) {
      endpoints.redial(endpoint);
    }
  }

  /// Records the decisions behind events and cancellations.
  private void judgeLater(
      String user, String endpoint, Map<Long, Created> watchers, WatchResponse response) {
    Created watcher = watchers.get(response.getWatchId());
    if (watcher == null) {
      return;
    }
    long received = recorder.now();
    if (response.getCancelReason().contains(DENIED)) {
      permissions.addDecision(
          new WatchDecision(user, endpoint, watcher.since(), received, watcher.keys(), false));
    }
    response.getEventsList().stream()
        .flatMap(event -> permissions.cause(event).stream())
        .map(put -> new WatchDecision(user, endpoint, put.sent(), received, watcher.keys(), true))
        .forEach(permissions::addDecision);
  }

  /// @return empty if the watcher was canceled for another reason than missing permissions
  private static Optional<Boolean> isCreated(WatchResponse response) {
    if (!response.getCanceled()) {
      return Optional.of(true);
    }
    return response.getCancelReason().contains(DENIED) ? Optional.of(false) : Optional.empty();
  }

  private WatchCreateRequest watch(KeySpan keys) {
    var request = WatchCreateRequest.newBuilder().setKey(permissions.first(keys));
    boolean isSingleKey = keys.end() == keys.first() + 1;
    if (!isSingleKey || random.nextBoolean()) {
      request.setRangeEnd(permissions.end(keys));
    }
    return request.build();
  }
}
