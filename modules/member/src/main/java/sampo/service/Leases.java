package sampo.service;

import actors.Lessor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseLeasesResponse;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeResponse;
import sampo.etcd.etcdserverpb.LeaseStatus;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;
import sampo.state.auth.AccessCheck;
import sampo.state.auth.RequestRules;
import sampo.state.lease.LeaseAnswer;
import sampo.state.lease.LeaseQuestion;
import sampo.state.lease.LeaseTable;
import sampo.state.lease.LeaseTimes;

/// etcd's Lease service (https://etcd.io/docs/latest/learning/api/#lease-api) without a transport.
///
/// Grant and Revoke are proposed to the log. KeepAlive and TimeToLive need the deadlines of leases,
/// which only the leader has, in memory:
///
/// 1. This service passes the request to the lessor of this member ([Lessor]).
/// 2. If this member is not the leader, its lessor forwards the request to the lessor of the
///    leader, and repeats it there until the request times out.
/// 3. The leader confirms by a read-index round that it is still the leader. Only then does it
///    renew the lease or return its remaining time.
///
/// Futures fail with an [sampo.etcd.EtcdException] if a request is refused.
///
/// A lease alone does not guarantee mutual exclusion, because its owner may notice its expiry late.
/// To protect a resource, the owner of a key with a lease passes the create revision of that key to
/// the resource, and the resource refuses any revision lower than the highest it has seen.
public final class Leases {

  /// The remaining time that TimeToLive returns for an unknown lease.
  private static final long UNKNOWN = -1;

  /// The parts of the member that leases need.
  ///
  /// @param lessor sends a message to the lessor of this member
  /// @param ids generates ids for grants without an id: positive, and never repeated
  /// @param maxWaitingPerStream the most renewals of one stream that may be in flight
  public record Context(
      LeaseTable table, Consumer<Lessor.Local> lessor, LongSupplier ids, int maxWaitingPerStream) {}

  private final MemberContext member;
  private final RaftRequests raftRequests;
  private final Context context;
  private final Headers headers;

  public Leases(MemberContext member, RaftRequests raftRequests, Context context) {
    this.member = member;
    this.raftRequests = raftRequests;
    this.context = context;
    this.headers = new Headers(member);
  }

  /// Grants a lease. A time to live below the minimum is raised to the minimum.
  public CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request, Caller caller) {
    if (request.getTTL() > LeaseTimes.MAX_TTL) {
      return CompletableFuture.failedFuture(EtcdError.LEASE_TTL_TOO_LARGE.exception());
    }
    long id = request.getID() == 0 ? context.ids.getAsLong() : request.getID();
    long ttl = Math.max(request.getTTL(), LeaseTimes.minTtl(member.limits().electionTimeout()));
    var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl);
    return raftRequests.propose(Proposal.newBuilder().setLeaseGrant(grant), caller, this::granted);
  }

  private LeaseGrantResponse granted(Message applied) {
    var response = (LeaseGrantResponse) applied;
    return response.toBuilder().setHeader(headers.like(response.getHeader())).build();
  }

  /// Revokes a lease and deletes its keys.
  public CompletableFuture<LeaseRevokeResponse> revoke(LeaseRevokeRequest request, Caller caller) {
    return raftRequests.propose(
        Proposal.newBuilder().setLeaseRevoke(request), caller, this::revoked);
  }

  private LeaseRevokeResponse revoked(Message applied) {
    var response = (LeaseRevokeResponse) applied;
    return response.toBuilder().setHeader(headers.like(response.getHeader())).build();
  }

  /// Returns the remaining time of a lease, and its keys if requested. For an unknown lease it
  /// returns -1 s instead of an error.
  public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(
      LeaseTimeToLiveRequest request, Caller caller) {
    var question = new LeaseQuestion(LeaseQuestion.Kind.TIME_TO_LIVE, request.getID());
    return raftRequests
        .admit(caller, AccessCheck::requireUser, _ -> ask(question))
        .thenCompose(answer ->
            switch (answer) {
              case LeaseAnswer.Alive alive -> withKeys(request, alive, caller);
              case LeaseAnswer.Gone _, LeaseAnswer.Busy _ ->
                  CompletableFuture.completedFuture(
                      timeToLive(request.getID()).setTTL(UNKNOWN).build());
            });
  }

  private CompletableFuture<LeaseTimeToLiveResponse> withKeys(
      LeaseTimeToLiveRequest request, LeaseAnswer.Alive alive, Caller caller) {
    var response = timeToLive(request.getID()).setTTL(alive.ttl()).setGrantedTTL(alive.granted());
    return request.getKeys()
        ? raftRequests.read(
            new DeferredRead<>(
                () -> {
                  var keys = context.table.keys(request.getID());
                  return member
                      .permissions()
                      .read(
                          caller,
                          check -> RequestRules.checkLeaseRead(check, keys),
                          () -> response.addAllKeys(keys).build());
                },
                caller.thread()))
        : CompletableFuture.completedFuture(response.build());
  }

  private LeaseTimeToLiveResponse.Builder timeToLive(long id) {
    return LeaseTimeToLiveResponse.newBuilder()
        .setHeader(headers.at(member.views().get().revision()))
        .setID(id);
  }

  /// Lists the leases as of a linearizable read, ordered by their deadlines as far as this member
  /// knows them. The caller needs permission to read the keys of all of them.
  public CompletableFuture<LeaseLeasesResponse> leases(LeaseLeasesRequest request, Caller caller) {
    return raftRequests
        .admit(caller, AccessCheck::requireUser, _ -> raftRequests.confirm())
        .thenCompose(_ -> {
          var ids = new CompletableFuture<List<Long>>();
          context.lessor.accept(new Lessor.AskAll(ids));
          return ids;
        })
        .thenApply(all ->
            member
                .permissions()
                .read(
                    caller,
                    check ->
                        all.forEach(
                            id -> RequestRules.checkLeaseRead(check, context.table.keys(id))),
                    () -> list(all)));
  }

  private LeaseLeasesResponse list(List<Long> ids) {
    var response = LeaseLeasesResponse.newBuilder().setHeader(headers.now());
    ids.forEach(id -> response.addLeases(LeaseStatus.newBuilder().setID(id)));
    return response.build();
  }

  /// Renews a lease. For an unknown or expired lease it returns 0 s instead of an error.
  public CompletableFuture<LeaseKeepAliveResponse> keepAliveOnce(
      LeaseKeepAliveRequest request, Caller caller) {
    // The header is created before the renewal, so that its revision does not include later changes
    // of the keys.
    var response = LeaseKeepAliveResponse.newBuilder().setID(request.getID());
    try {
      response.setHeader(headers.at(member.views().get().revision()));
    } catch (EtcdException stopped) {
      return CompletableFuture.failedFuture(stopped);
    }
    return renew(request.getID(), caller)
        .thenApply(answer ->
            switch (answer) {
              case LeaseAnswer.Alive alive -> response.setTTL(alive.ttl()).build();
              case LeaseAnswer.Gone _, LeaseAnswer.Busy _ -> response.build();
            });
  }

  /// A renewal is not in the log, so no member checks it when it is applied. If the permission
  /// depends on the keys of the lease, it is checked again at a read index: this member may lag
  /// behind a key that was attached, or a permission that was revoked.
  private CompletableFuture<LeaseAnswer> renew(long id, Caller caller) {
    Consumer<AccessCheck> rule =
        check -> RequestRules.checkLease(check, context.table.sortedKeys(id));
    var question = new LeaseQuestion(LeaseQuestion.Kind.RENEW, id);
    return raftRequests.admit(
        caller,
        rule,
        check ->
            check.isUnlimited()
                ? ask(question)
                : raftRequests
                    .read(
                        new DeferredRead<>(
                            () -> member.permissions().admit(caller, rule), caller.thread()))
                    .thenCompose(_ -> ask(question)));
  }

  /// Renews leases. The stream has one response for each request, in the same order.
  public RequestListener<LeaseKeepAliveRequest> keepAlive(
      ResponseStream<LeaseKeepAliveResponse> client, Caller caller) {
    return new KeepAlives(
        client,
        caller.thread(),
        request -> keepAliveOnce(request, caller),
        context.maxWaitingPerStream);
  }

  private CompletableFuture<LeaseAnswer> ask(LeaseQuestion question) {
    var answer = new CompletableFuture<LeaseAnswer>();
    context.lessor.accept(new Lessor.Ask(question, answer));
    return answer;
  }
}
