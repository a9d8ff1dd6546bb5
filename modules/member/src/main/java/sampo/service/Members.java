package sampo.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberAddResponse;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.etcd.etcdserverpb.MemberPromoteRequest;
import sampo.etcd.etcdserverpb.MemberPromoteResponse;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.etcd.etcdserverpb.MemberRemoveResponse;
import sampo.etcd.etcdserverpb.MemberUpdateRequest;
import sampo.etcd.etcdserverpb.MemberUpdateResponse;
import sampo.monitoring.metrics.PromotionMetrics;
import sampo.raft.MemberId;
import sampo.raft.Quorum;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.wire.ClusterMember;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.MemberContext;
import sampo.service.request.Permissions;
import sampo.service.request.RaftRequests;
import sampo.state.auth.AccessCheck;
import sampo.util.threads.Failures;

/// etcd's Cluster service without a transport: the members of the cluster.
///
/// The leader decides about each change ([actors.MembershipChanges]). This class checks before that
/// the cluster keeps its quorum with the members that run now, unless that is switched off
/// (`--strict-reconfig-check`).
public final class Members {

  private static final Logger LOGGER = LoggerFactory.getLogger(Members.class);

  /// The rules for changes.
  ///
  /// @param isStrict whether a change is refused that would cost the quorum
  /// @param maxLearners the most learners
  /// @param isVoter whether a member votes now
  /// @param isConnected whether this member has heard from a peer for some seconds
  /// @param millis the time since 1970, from which the ids of new members are made
  /// @param promotions counts the promotions of learners
  public record Rules(
      boolean isStrict,
      int maxLearners,
      Predicate<MemberId> isVoter,
      Predicate<MemberId> isConnected,
      LongSupplier millis,
      PromotionMetrics promotions) {}

  private final MemberContext member;
  private final Permissions permissions;
  private final RaftRequests raftRequests;
  private final Supplier<List<Member>> members;
  private final Rules rules;
  private final Headers headers;

  /// @param members returns the members that this member knows, in any order
  public Members(
      MemberContext member,
      RaftRequests raftRequests,
      Supplier<List<Member>> members,
      Rules rules) {
    this.member = member;
    this.permissions = member.permissions();
    this.raftRequests = raftRequests;
    this.members = members;
    this.rules = rules;
    this.headers = new Headers(member);
  }

  /// Lists the members by id. Any user may read the list. It is linearizable only if requested. The
  /// revision in the header is 0.
  public CompletableFuture<MemberListResponse> list(MemberListRequest request, Caller caller) {
    var read =
        new DeferredRead<>(
            () ->
                permissions.read(
                    caller, check -> check.allowingStale().requireUser(), this::response),
            caller.thread());
    if (request.getLinearizable() || permissions.isAhead(caller, member.views())) {
      return raftRequests.read(read);
    }
    read.run();
    return read;
  }

  /// Lists the members by id, as this member knows them.
  public List<Member> list() {
    return members.get().stream()
        .sorted(Comparator.comparing(Member::getID, Long::compareUnsigned))
        .toList();
  }

  private MemberListResponse response() {
    return MemberListResponse.newBuilder().setHeader(headers.at(0)).addAllMembers(list()).build();
  }

  /// The members, for a process that joins the cluster. It needs no user. Here only those that vote
  /// now are voters: new members must not elect a leader among themselves.
  public MemberListResponse membership() {
    var response = response().toBuilder().setHeader(headers.at(member.views().get().revision()));
    response
        .getMembersBuilderList()
        .forEach(one -> one.setIsLearner(!rules.isVoter().test(new MemberId(one.getID()))));
    return response.build();
  }

  /// Adds a member, which has to be started then. Unless it is a learner, it gets its vote as soon
  /// as it has the log.
  ///
  /// Fails with MEMBER_BAD_URLS, PEER_URL_EXISTS, TOO_MANY_LEARNERS, MEMBER_NOT_ENOUGH_STARTED or
  /// UNHEALTHY.
  public CompletableFuture<MemberAddResponse> add(MemberAddRequest request, Caller caller) {
    if (!arePeerUrls(request.getPeerURLsList())) {
      return asRoot(caller, () -> refused(EtcdError.MEMBER_BAD_URLS));
    }
    var urls = request.getPeerURLsList().stream().sorted().toList();
    var added =
        ClusterMember.newBuilder()
            .setId(newId(urls))
            .addAllPeerUrls(urls)
            .setIsLearner(request.getIsLearner());
    return change(
        MemberChange.Kind.ADD,
        added,
        caller,
        request.getIsLearner() ? null : this::afterAddition,
        () ->
            MemberAddResponse.newBuilder()
                .setHeader(headers.at(0))
                .setMember(find(added.getId()))
                .addAllMembers(list())
                .build());
  }

  /// Adds a process that has asked for it itself ([actors.peers.JoinRequests]). A refusal is only
  /// logged, because the process repeats its request.
  public void join(List<String> peerUrls) {
    var _ =
        add(
                MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).build(),
                Caller.inside(Runnable::run))
            .whenComplete((_, refusal) -> {
              if (refusal == null) {
                LOGGER.info("the process at {} has asked to join, and was added", peerUrls);
              } else {
                LOGGER.info(
                    "the process at {} cannot join yet: {}", peerUrls, refusal.getMessage());
              }
            });
  }

  /// Removes this member from the cluster, for a process that ends for good. Fails as [#remove].
  public CompletableFuture<MemberRemoveResponse> leave() {
    return remove(
        MemberRemoveRequest.newBuilder().setID(member.memberId()).build(),
        Caller.inside(Runnable::run));
  }

  /// The id is a hash of the URLs and the time, like that of etcd (`membership.computeMemberID`),
  /// so that a member which replaces another one at its URL has another id.
  private long newId(List<String> urls) {
    try {
      var text = String.join("", urls) + rules.millis().getAsLong();
      byte[] hash = MessageDigest.getInstance("SHA-1").digest(text.getBytes(UTF_8));
      return ByteBuffer.wrap(hash).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-1", e);
    }
  }

  /// Removes a member. A leader transfers leadership first.
  ///
  /// Fails with MEMBER_NOT_FOUND, MEMBER_NOT_ENOUGH_STARTED or UNHEALTHY.
  public CompletableFuture<MemberRemoveResponse> remove(
      MemberRemoveRequest request, Caller caller) {
    return change(
        MemberChange.Kind.REMOVE,
        ClusterMember.newBuilder().setId(request.getID()),
        caller,
        () -> afterRemoval(request.getID()),
        () ->
            MemberRemoveResponse.newBuilder()
                .setHeader(headers.at(0))
                .addAllMembers(list())
                .build());
  }

  /// Changes the peer URLs of a member. It has to be started there then.
  ///
  /// Fails with MEMBER_BAD_URLS, which etcd does not check here, MEMBER_NOT_FOUND or
  /// PEER_URL_EXISTS.
  public CompletableFuture<MemberUpdateResponse> update(
      MemberUpdateRequest request, Caller caller) {
    if (!arePeerUrls(request.getPeerURLsList())) {
      return asRoot(caller, () -> refused(EtcdError.MEMBER_BAD_URLS));
    }
    var urls = request.getPeerURLsList().stream().sorted().toList();
    return change(
        MemberChange.Kind.UPDATE,
        ClusterMember.newBuilder().setId(request.getID()).addAllPeerUrls(urls),
        caller,
        null,
        () ->
            MemberUpdateResponse.newBuilder()
                .setHeader(headers.at(0))
                .addAllMembers(list())
                .build());
  }

  /// Makes a learner a voter.
  ///
  /// Fails with MEMBER_NOT_FOUND, MEMBER_NOT_LEARNER or LEARNER_NOT_READY.
  public CompletableFuture<MemberPromoteResponse> promote(
      MemberPromoteRequest request, Caller caller) {
    return change(
            MemberChange.Kind.PROMOTE,
            ClusterMember.newBuilder().setId(request.getID()),
            caller,
            null,
            () ->
                MemberPromoteResponse.newBuilder()
                    .setHeader(headers.at(0))
                    .addAllMembers(list())
                    .build())
        .whenComplete((_, failure) -> count(failure));
  }

  private void count(@Nullable Throwable failure) {
    if (failure == null) {
      rules.promotions().succeeded();
      return;
    }
    Throwable cause = Failures.cause(failure);
    rules
        .promotions()
        .failed(cause instanceof EtcdException refused ? refused.error().text() : cause.toString());
  }

  /// @param check the reason to refuse the change before it is proposed, or null
  private <R> CompletableFuture<R> change(
      MemberChange.Kind kind,
      ClusterMember.Builder changed,
      Caller caller,
      @Nullable Supplier<@Nullable EtcdError> check,
      Supplier<R> response) {
    return asRoot(
        caller,
        () -> {
          EtcdError error = rules.isStrict() && check != null ? check.get() : null;
          if (error != null) {
            return refused(error);
          }
          var change =
              MemberChange.newBuilder()
                  .setKind(kind)
                  .setMember(changed)
                  .setMaxLearners(rules.maxLearners());
          return raftRequests.propose(
              Proposal.newBuilder().setMemberChange(change), caller, _ -> response.get());
        });
  }

  private <R> CompletableFuture<R> asRoot(Caller caller, Supplier<CompletableFuture<R>> work) {
    return raftRequests.admit(caller, AccessCheck::requireRoot, _ -> work.get());
  }

  private Member find(long id) {
    return list().stream()
        .filter(one -> one.getID() == id)
        .findFirst()
        .orElse(Member.getDefaultInstance());
  }

  // -- the quorum after a change

  /// A new member does not run yet. It counts only once it has the log, but the quorum must hold if
  /// it fails right then (etcd: `mayAddMember`).
  private @Nullable EtcdError afterAddition() {
    var voters = voters(0);
    return voters.size() == 1 ? null : missing(voters, new Quorum(voters.size() + 1));
  }

  /// A member that does not run may always go (etcd: `mayRemoveMember`).
  private @Nullable EtcdError afterRemoval(long id) {
    var rest = voters(id);
    boolean isVoter = rest.size() < voters(0).size();
    return isVoter && !rest.isEmpty() && isActive(find(id))
        ? missing(rest, new Quorum(rest.size()))
        : null;
  }

  private List<Member> voters(long without) {
    return list().stream().filter(one -> !one.getIsLearner() && one.getID() != without).toList();
  }

  private @Nullable EtcdError missing(List<Member> voters, Quorum quorum) {
    if (!quorum.isReachedBy((int) voters.stream().filter(Members::hasStarted).count())) {
      return EtcdError.MEMBER_NOT_ENOUGH_STARTED;
    }
    return quorum.isReachedBy((int) voters.stream().filter(this::isActive).count())
        ? null
        : EtcdError.UNHEALTHY;
  }

  private static boolean hasStarted(Member one) {
    return !one.getName().isEmpty();
  }

  private boolean isActive(Member one) {
    return one.getID() == member.memberId() || rules.isConnected().test(new MemberId(one.getID()));
  }

  private static boolean arePeerUrls(List<String> urls) {
    return !urls.isEmpty() && urls.stream().allMatch(Members::isPeerUrl);
  }

  private static boolean isPeerUrl(String text) {
    try {
      var _ = HttpUrl.parse(text);
      return true;
    } catch (InvalidSettings malformed) {
      return false;
    }
  }

  private static <R> CompletableFuture<R> refused(EtcdError why) {
    return CompletableFuture.failedFuture(why.exception());
  }
}
