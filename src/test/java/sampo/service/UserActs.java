package sampo.service;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeStreamResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.etcd.v3electionpb.CampaignRequest;
import sampo.etcd.v3electionpb.LeaderKey;
import sampo.etcd.v3electionpb.LeaderRequest;
import sampo.etcd.v3electionpb.LeaderResponse;
import sampo.etcd.v3electionpb.ProclaimRequest;
import sampo.etcd.v3electionpb.ResignRequest;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.UnlockRequest;
import sampo.fixture.JvmMember;
import sampo.service.request.Caller;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;

/// Sends random requests of a user, one after the other. Each method returns the keys that the
/// request needed permission for, and fails if the request was refused.
final class UserActs {

  private static final long TIMEOUT_SECONDS = 30;
  private static final PutRequest ANY = PutRequest.getDefaultInstance();

  private final JvmMember member;
  private final RandomTxns draw;
  private final Random random;
  private final Caller user;
  private final Needs needs;
  private final KeyValue newest;

  /// @param user a caller with a thread of its own
  /// @param needs the keys and leases that exist now
  /// @param newest the last pair that was put
  UserActs(JvmMember member, Random random, Caller user, Needs needs, KeyValue newest) {
    this.member = member;
    this.newest = newest;
    this.random = random;
    this.draw = new RandomTxns(random, needs.leases().keySet());
    this.user = user;
    this.needs = needs;
  }

  /// The kinds of requests.
  enum Act {
    TXN,
    RANGE,
    PUT,
    DELETE,
    STREAM,
    WATCH,
    GRANT,
    REVOKE,
    RENEW,
    TIME_TO_LIVE,
    LEASES,
    LOCK,
    UNLOCK,
    CAMPAIGN,
    PROCLAIM,
    LEADER,
    OBSERVE,
    RESIGN
  }

  Needs run(Act act) {
    return switch (act) {
      case TXN -> {
        var txn = draw.txn(2);
        yield needs.txn(txn, member.kv().txn(txn, user).join());
      }
      case RANGE -> {
        var range = draw.range();
        yield needs
            .reads(range.getKey(), range.getRangeEnd())
            .returned(member.kv().range(range, user).join());
      }
      case PUT -> {
        var put = draw.put();
        var answer = member.kv().put(put, user).join();
        yield needs.put(put).returned(List.of(answer.getPrevKv()));
      }
      case DELETE -> {
        var delete = draw.delete();
        var answer = member.kv().deleteRange(delete, user).join();
        yield needs.delete(delete).returned(answer.getPrevKvsList());
      }
      case STREAM -> stream();
      case WATCH -> watch();
      case GRANT, REVOKE, RENEW, TIME_TO_LIVE, LEASES -> ofLeases(act);
      case LOCK, UNLOCK, CAMPAIGN, PROCLAIM, LEADER, OBSERVE, RESIGN -> ofQueues(act);
    };
  }

  private Needs ofLeases(Act act) {
    long id = draw.lease();
    var leases = member.leases();
    return switch (act) {
      case REVOKE -> {
        var _ = leases.revoke(LeaseRevokeRequest.newBuilder().setID(id).build(), user).join();
        yield needs.writesLease(id);
      }
      case RENEW -> {
        var answer =
            leases.keepAliveOnce(LeaseKeepAliveRequest.newBuilder().setID(id).build(), user).join();
        yield answer.getTTL() > 0 ? needs.writesLease(id) : needs;
      }
      case TIME_TO_LIVE -> {
        boolean keys = random.nextBoolean();
        var request = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build();
        var answer = leases.timeToLive(request, user).join();
        answer.getKeysList().forEach(key -> needs.read().add(key.toStringUtf8()));
        yield keys ? needs.readsLease(id) : needs;
      }
      case LEASES -> {
        var answer = leases.leases(LeaseLeasesRequest.getDefaultInstance(), user).join();
        answer.getLeasesList().forEach(lease -> needs.readsLease(lease.getID()));
        yield needs;
      }
      default -> {
        var _ = leases.grant(LeaseGrantRequest.newBuilder().setTTL(600).build(), user).join();
        yield needs;
      }
    };
  }

  /// Sends a request to the Lock or Election service. It uses only names without a queue, so that
  /// no request has to wait.
  private Needs ofQueues(Act act) {
    var name = act == Act.LOCK || act == Act.CAMPAIGN ? draw.key() : taken();
    var first = first(name);
    return switch (act) {
      case LOCK -> {
        require(first == null);
        var request = LockRequest.newBuilder().setName(name).setLease(draw.lease()).build();
        var answer = member.locks().lock(request, user).join();
        var put = ANY.toBuilder().setKey(answer.getKey()).setLease(request.getLease());
        yield needs.put(put.build());
      }
      case UNLOCK -> {
        var key = first == null ? name : first.getKey();
        var _ = member.locks().unlock(UnlockRequest.newBuilder().setKey(key).build(), user).join();
        yield needs.delete(DeleteRangeRequest.newBuilder().setKey(key).build());
      }
      case CAMPAIGN -> {
        require(first == null);
        var request = CampaignRequest.newBuilder().setName(name).setLease(draw.lease());
        var answer = member.elections().campaign(request.build(), user).join();
        var put = ANY.toBuilder().setKey(answer.getLeader().getKey()).setLease(request.getLease());
        yield needs.put(put.build());
      }
      default -> {
        require(first != null);
        yield act == Act.OBSERVE ? observe(name) : ofLeader(act, first);
      }
    };
  }

  private static void require(boolean isPossible) {
    if (!isPossible) {
      throw new IllegalStateException("not possible now");
    }
  }

  /// Returns the name of a lock or election that has an owner, or any name if there is none.
  private ByteString taken() {
    var lines = needs.keys().stream().filter(key -> key.contains("/")).toList();
    return lines.isEmpty()
        ? draw.key()
        : ByteString.copyFromUtf8(lines.get(random.nextInt(lines.size())).substring(0, 1));
  }

  private Needs ofLeader(Act act, KeyValue first) {
    var name = first.getKey().substring(0, 1);
    var elections = member.elections();
    var leader =
        LeaderKey.newBuilder()
            .setName(name)
            .setKey(first.getKey())
            .setRev(first.getCreateRevision())
            .setLease(first.getLease());
    switch (act) {
      case PROCLAIM -> {
        var _ =
            elections.proclaim(ProclaimRequest.newBuilder().setLeader(leader).build(), user).join();
        return needs.put(ANY.toBuilder().setKey(first.getKey()).setLease(first.getLease()).build());
      }
      case RESIGN -> {
        var _ = elections.resign(ResignRequest.newBuilder().setLeader(leader).build(), user).join();
        return needs.delete(DeleteRangeRequest.newBuilder().setKey(first.getKey()).build());
      }
      default -> {
        var answer =
            elections.leader(LeaderRequest.newBuilder().setName(name).build(), user).join();
        return needs.returned(List.of(answer.getKv()));
      }
    }
  }

  /// Returns the key of the owner of a lock or election, or null. Reads it with all permissions.
  private @Nullable KeyValue first(ByteString name) {
    var range = LockRecipe.first(name);
    var line = member.kv().range(range).join().getKvsList();
    return line.isEmpty() ? null : line.getFirst();
  }

  private Needs observe(ByteString name) {
    var request = LeaderRequest.newBuilder().setName(name).build();
    var answers =
        this.<LeaderRequest, LeaderResponse>listen(member.elections()::observe, request, _ -> true);
    return needs.returned(answers.stream().map(LeaderResponse::getKv).toList());
  }

  private Needs stream() {
    var range = draw.range();
    var answers =
        this.<RangeRequest, RangeStreamResponse>listen(member.kv()::rangeStream, range, _ -> false);
    answers.forEach(answer -> needs.returned(answer.getRangeResponse()));
    return needs.reads(range.getKey(), range.getRangeEnd());
  }

  /// Watches a range from the first revision up to the last one.
  private Needs watch() {
    var end = draw.end();
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(newest.getKey())
            .setRangeEnd(end)
            .setStartRevision(1)
            .setPrevKv(random.nextBoolean());
    var key = newest.getKey().toStringUtf8();
    boolean isEmpty = !KeyRights.isIn(key, newest.getKey(), end);
    var answers =
        this.<WatchRequest, WatchResponse>listen(
            member.watches()::open,
            WatchRequest.newBuilder().setCreateRequest(create).build(),
            answer -> isEmpty || answer.getCanceled() || reaches(answer, newest.getModRevision()));
    if (answers.getLast().getCanceled()) {
      throw new IllegalStateException(answers.getLast().getCancelReason());
    }
    answers.forEach(answer -> needs.returned(pairs(answer)));
    return needs.reads(newest.getKey(), end);
  }

  private static boolean reaches(WatchResponse answer, long revision) {
    return answer.getEventsList().stream()
        .anyMatch(event -> event.getKv().getModRevision() >= revision);
  }

  private static List<KeyValue> pairs(WatchResponse answer) {
    return answer.getEventsList().stream().map(Event::getKv).toList();
  }

  /// Sends one request on a stream, on the user's thread, and cancels the stream after a sufficient
  /// response.
  private <Q, R> List<R> listen(
      BiFunction<ResponseStream<R>, Caller, RequestListener<Q>> method,
      Q request,
      Predicate<R> isEnough) {
    var listener = new Listener<R>(isEnough);
    var requests = new CompletableFuture<RequestListener<Q>>();
    user.thread()
        .execute(() -> {
          requests.complete(method.apply(listener, user));
          requests.join().next(request);
        });
    try {
      return listener.end.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } finally {
      user.thread().execute(() -> requests.join().gone());
    }
  }

  static final class Listener<R> implements ResponseStream<R> {
    private final Predicate<R> isEnough;
    private final List<R> received = new ArrayList<>();
    final CompletableFuture<List<R>> end = new CompletableFuture<>();

    Listener(Predicate<R> isEnough) {
      this.isEnough = isEnough;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(R response) {
      received.add(response);
      if (isEnough.test(response)) {
        end();
      }
    }

    @Override
    public void pull() {}

    @Override
    public void end() {
      end.complete(List.copyOf(received));
    }

    @Override
    public void fail(Throwable why) {
      end.completeExceptionally(why);
    }
  }
}
