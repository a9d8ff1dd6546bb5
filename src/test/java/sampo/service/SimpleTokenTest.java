package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.service.SecuredMember.INSIDE;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.fixture.JvmMember;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.SimpleToken;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;
import sampo.service.request.Permissions;
import sampo.service.request.RaftRequests;
import sampo.state.apply.AuthMachine;
import sampo.state.auth.AccessCheck;
import sampo.state.auth.AuthStore;
import sampo.state.auth.SimpleTokens;

/// Which members accept a simple token: all that have applied its entry since their startup, and
/// all that are still to apply it.
final class SimpleTokenTest {

  private final JvmMember member = JvmMember.start();
  private final String letters = SimpleTokens.letters();

  @BeforeEach
  void enableAuth() {
    var root = AuthUserAddRequest.newBuilder().setName("root").setPassword("secret");
    member.auth().addUser(root.build(), INSIDE).join();
    var grant = AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root");
    member.auth().grantRole(grant.build(), INSIDE).join();
    member.auth().enable(AuthEnableRequest.getDefaultInstance(), INSIDE).join();
  }

  @AfterEach
  void close() {
    member.close();
  }

  private static Caller with(String token) {
    return new Caller(Runnable::run, new Caller.Credentials(token, null));
  }

  private String authenticate() {
    var login = AuthenticateRequest.newBuilder().setName("root").setPassword("secret");
    return member.auth().authenticate(login.build(), INSIDE).join().getToken();
  }

  /// A caller whose token another member has issued with the next entry of the log.
  private Caller withTheNextToken() {
    return with(SimpleTokens.token(letters, member.store().appliedIndex() + 1));
  }

  private CompletableFuture<?> proposeTheNextToken() {
    var token =
        SimpleToken.newBuilder()
            .setUser("root")
            .setDigest(SimpleTokens.digest(letters))
            .setCheckedRevision(member.authStore().state().revision());
    return member.raftRequests().propose(Proposal.newBuilder().setSimpleToken(token), r -> r);
  }

  @Test
  void aTokenNamesAnIndexThatIncludesItsOwnEntry() {
    long before = member.store().appliedIndex();

    assertThat(SimpleTokens.index(authenticate())).isEqualTo(before + 1);
  }

  @Test
  void statusWaitsForTheEntryOfAToken() {
    var caller = withTheNextToken();
    member.fallSilent();
    // The lessor may begin a read at any time, and that of the status joins its batch.
    var _ = member.raftRequests().confirm();
    var _ = proposeTheNextToken();

    var status = member.maintenance().status(caller);
    assertThat(status).isNotDone();
    member.goOn();

    assertThat(status.join().getRaftTerm()).isPositive();
  }

  @Test
  void aTokenIsAcceptedIfItsEntryIsAppliedDuringTheCheck() {
    var caller = withTheNextToken();
    var real = member.context();
    var racing =
        new MemberContext(
            real.clusterId(),
            real.memberId(),
            real.status(),
            () -> {
              proposeTheNextToken().join();
              return real.views().get();
            },
            real.bulkReads(),
            real.limits(),
            real.permissions(),
            real.memory(),
            real.insight(),
            real.withdrawal(),
            real.servesAsLearner(),
            real.time());
    var requests = new RaftRequests(racing, member.pending(), _ -> {});

    assertThat(requests.admit(caller, AccessCheck::requireRoot, CompletableFuture::completedFuture))
        .isCompleted();
  }

  /// A member starts from a store after a restart, and after it has fetched a snapshot. As in etcd,
  /// the store has the users but no tokens, and this error makes clients authenticate again.
  @Test
  void aMemberThatStartsFromAStoreKnowsNoEarlierToken() {
    var caller = with(authenticate());
    member.context().permissions().of(caller).requireRoot();

    var started = AuthStore.fresh();
    AuthMachine.restore(member.store(), started);
    var permissions = new Permissions(started, started.tokens());

    assertThat(started.state().users()).containsOnlyKeys("root");
    assertThat(permissions.isAhead(caller, member.store()::view)).isFalse();
    assertThatThrownBy(() -> permissions.of(caller))
        .hasMessage(EtcdError.INVALID_AUTH_TOKEN.text());
  }
}
