package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import actors.Applier;
import actors.Guardian;
import actors.Journal;
import actors.JournalStore;
import actors.Lessor;
import actors.Raft;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Folders;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.api.ask.AskProtocol;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.raft.Entry;
import sampo.service.request.Caller;
import sampo.state.lease.LeaseAnswer;

/// A part of a running member that fails is replaced, or it ends the member with its cause. Either
/// way everybody who waits for it gets an answer.
///
/// This class finds a member that keeps running without one of its actors or threads.
@Tag("process")
@Tag("slow")
@Timeout(120)
final class BrokenPartsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Caller CALLER = Caller.inside(Runnable::run);

  private Path folder = Path.of("");
  private Core core;
  private Frontend frontend;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    folder = Folders.create("BrokenParts-");
    var flags =
        new MemberFlags("m1", folder.resolve("m1"), Ports.free(), Ports.free(), "", List.of());
    var words = flags.inCluster("m1=" + flags.peerUrl()).words();
    core = Core.start(Flags.parse(words.toArray(String[]::new)));
    core.awaitRecovery();
    frontend = Frontend.open(core);
    put().join();
  }

  @AfterEach
  void stop() {
    frontend.close(Duration.ofSeconds(1));
    core.close(TIMEOUT);
    Folders.delete(folder);
  }

  private CompletableFuture<?> put() {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    return frontend.services().kv().put(put, CALLER);
  }

  private static <T> ActorRef<T> actor(Core core, String path) {
    return ActorRefResolver.get(core.actors().system()).resolveActorRef("pekko://sampo" + path);
  }

  /// A failure that nothing can repair while the process runs.
  private enum Fatal {
    /// An error, not an exception: Pekko does not regard it as a failure of the actor.
    RAFT(
        "the Raft actor failed: StackOverflowError: planted",
        (core, _) ->
            core.actors()
                .raft()
                .tell(
                    new Raft.Propose(() -> {
                      throw new StackOverflowError("planted");
                    }))),
    APPLIER(
        "the applier failed: IllegalStateException: entry 1/1 after ",
        (core, _) ->
            core.actors()
                .applier()
                .tell(
                    new Applier.Apply(
                        List.of(new Entry(1, 1, Entry.Kind.NO_OP, ByteString.EMPTY)), true))),
    JOURNAL(
        "the journal failed: NullPointerException",
        (core, _) ->
            actor(core, Guardian.RAFT_PATH + "/journal").tell(new Journal.Write(null, null, null))),
    JOURNAL_STORE(
        "the journal failed: NullPointerException",
        (core, _) ->
            actor(core, Guardian.RAFT_PATH + "/journal-store")
                .tell(new JournalStore.Persist(null, null, null))),
    CONNECTIONS(
        "a thread client-connections has ended",
        (_, frontend) -> frontend.threads().get(1).group().iterator().next().shutdownGracefully()),
    /// An exception ends this kind of thread.
    GATEWAY(
        "a thread in-process-calls has ended",
        (_, frontend) ->
            frontend
                .threads()
                .getLast()
                .group()
                .execute(() -> {
                  throw new IllegalStateException("planted");
                })),
    CLIENT_PORT(
        "a thread client-port has ended",
        (_, frontend) -> frontend.threads().get(0).group().iterator().next().shutdownGracefully());

    private final String cause;
    private final BiConsumer<Core, Frontend> plant;

    Fatal(String cause, BiConsumer<Core, Frontend> plant) {
      this.cause = cause;
      this.plant = plant;
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPartThatCannotBeReplacedEndsTheMemberWithItsCause(Fatal fatal) throws Exception {
    var ended = new CountDownLatch(1);
    core.whenTerminated(ended::countDown);
    fatal.plant.accept(core, frontend);
    assertThat(ended.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).as("the member ends").isTrue();
    assertThat(core.status().explainFailure()).startsWith(fatal.cause);
    assertThatThrownBy(() -> put().get(1, TimeUnit.SECONDS))
        .hasMessageContaining("etcdserver: server stopped");
  }

  @Test
  void theLessorStartsAgainAndAnswersThoseWhoWait() throws Exception {
    var leases = frontend.services().leases();
    var grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(100).build();
    leases.grant(grant, CALLER).join();
    var waiting = new CompletableFuture<LeaseAnswer>();
    actor(core, Lessor.PATH).tell(new Lessor.Ask(null, waiting));
    assertThatThrownBy(() -> waiting.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .hasMessageContaining("etcdserver: leader changed");
    var renew = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    assertThat(leases.keepAliveOnce(renew, CALLER).get(10, TimeUnit.SECONDS).getTTL())
        .isEqualTo(100);
  }

  @Test
  void aRequestThatBreaksTheServerOfApplicationsEndsNeitherItNorItsClient() throws Exception {
    ActorRef<AskProtocol.Ask> server = actor(core, AskProtocol.PATH);
    assertThat(ask(server, null)).isInstanceOf(AskProtocol.Failed.class);
    assertThat(ask(server, AskProtocol.Kind.STATUS)).isInstanceOf(AskProtocol.Done.class);
  }

  private AskProtocol.Answer ask(ActorRef<AskProtocol.Ask> server, AskProtocol.Kind kind) {
    return AskPattern.<AskProtocol.Ask, AskProtocol.Answer>ask(
            server,
            replyTo -> new AskProtocol.Ask(kind, ByteString.EMPTY, replyTo),
            TIMEOUT,
            core.actors().system().scheduler())
        .toCompletableFuture()
        .join();
  }

  /// The log says that the role exists, whatever happens in a listener of one member.
  @Test
  void aListenerThatFailsDoesNotEndTheApplier() throws Exception {
    core.parts()
        .auth()
        .store()
        .onChange(() -> {
          throw new IllegalStateException("planted");
        });
    var role = AuthRoleAddRequest.newBuilder().setName("reader").build();
    frontend.services().auth().addRole(role, CALLER).get(10, TimeUnit.SECONDS);
    put().get(10, TimeUnit.SECONDS);
    assertThat(core.parts().auth().store().state().roles()).containsKey("reader");
  }
}
