package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Bytes;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A member with a root password serves nobody until authentication is on. This class finds a
/// moment of the startup in which its port is open to everybody.
@Tag("process")
@Tag("slow")
final class RootPasswordTest {

  private final List<Integer> peerPorts = List.of(Ports.free(), Ports.free());
  private final List<Member> members = new ArrayList<>();
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    members.forEach(Member::close);
  }

  private Member start(int index, String password, String... more) throws IOException {
    String name = "m" + index;
    Path file = Files.writeString(directory.resolve(name + ".password"), password);
    String cluster = "m0=http://127.0.0.1:%d,m1=http://127.0.0.1:%d".formatted(peerPorts.toArray());
    var flags =
        new MemberFlags(
            name, directory.resolve(name), Ports.free(), peerPorts.get(index), cluster, List.of());
    var member = new Member(Program.SAMPO, flags.with(more), directory.resolve(name + ".log"));
    members.add(member);
    member.start("env", "SAMPO_ROOT_PASSWORD_FILE=" + file);
    return member;
  }

  @Test
  void notEvenASerializableReadIsServedBeforeAuthenticationIsOn() throws IOException {
    String monitoring = "http://127.0.0.1:" + Ports.free();
    var first = start(0, "pa$$ word\n", "--listen-metrics-urls=" + monitoring);
    Awaitility.await("the ports are open, without a quorum")
        .ignoreExceptions()
        .untilAsserted(() -> URI.create(monitoring + "/livez").toURL().openStream().close());
    var read = RangeRequest.newBuilder().setKey(Bytes.of("k")).setSerializable(true).build();
    assertThatThrownBy(() -> first.kv(Member.TIMEOUT).range(read))
        .hasMessageContaining("UNAVAILABLE");

    start(1, "pa$$ word");
    for (Member member : members) {
      Awaitility.await(member.name() + " is ready")
          .until(() -> member.log().stream().anyMatch(line -> line.contains("is ready to serve")));
      assertThat(put(member)).contains("user name is empty");
      assertThat(put(member, "--user=root:pa$$ word")).contains("OK");
    }

    // The password is lost. Only the setting replaces it.
    first.kill();
    Path file = Files.writeString(directory.resolve("new.password"), "\uFEFFnew\r\n");
    first.start("env", "SAMPO_ROOT_PASSWORD_FILE=" + file, "SAMPO_RESET_ROOT_PASSWORD=true");
    Awaitility.await("the reset")
        .until(() -> first.log().stream().anyMatch(line -> line.contains("root was reset")));
    assertThat(put(members.getLast(), "--user=root:new")).contains("OK");
  }

  @Test
  void aRootWithoutAPasswordGetsOneAndKeepsItsRoles() {
    var member = withPasswordlessRoot();
    restartWithPassword(member, false);
    assertThat(run(member, "user get root", "--user=root:new")).contains("other root");
  }

  @Test
  void aResetThatCannotSucceedNamesTheRemedy() {
    var member = withPasswordlessRoot();
    assertThat(run(member, "auth enable")).contains("Authentication Enabled");
    restartWithPassword(member, true);
    Awaitility.await()
        .failFast(() -> !member.logLines("retries after: auth: ").isEmpty())
        .until(() -> !member.logLines("root was added with --no-password").isEmpty());
  }

  @Test
  void theFlagNeedsNoVariableButYieldsToOne() throws IOException {
    Path file = Files.writeString(directory.resolve("old.password"), "old\n");
    var member = alone("--auth-root-password-file=" + file);
    assertThat(put(member)).contains("user name is empty");
    assertThat(put(member, "--user=root:old")).contains("OK");
    restartWithPassword(member, true);
    Awaitility.await().until(() -> !member.logLines("root was reset").isEmpty());
    assertThat(put(member, "--user=root:new")).contains("OK");
  }

  private Member alone(String... more) {
    var member = new Member(MemberFlags.alone(directory, "m0").with("--bcrypt-cost=4").with(more));
    members.add(member);
    member.start();
    Awaitility.await().until(member::hasBeenReady);
    return member;
  }

  private Member withPasswordlessRoot() {
    var member = alone();
    run(member, "user add root --no-password");
    run(member, "role add other");
    assertThat(run(member, "user grant-role root other")).contains("granted");
    return member;
  }

  private static void restartWithPassword(Member member, boolean resets) {
    member.kill();
    member.start("env", "SAMPO_ROOT_PASSWORD=new", "SAMPO_RESET_ROOT_PASSWORD=" + resets);
    Awaitility.await().until(member::hasBeenReady);
  }

  private static String put(Member member, String... flags) {
    return run(member, "put k v", flags);
  }

  private static String run(Member member, String command, String... flags) {
    return member.sampo(
        Stream.concat(Stream.of(command.split(" ")), Stream.of(flags)).toArray(String[]::new));
  }

  @Test
  void aCommentDoesNotBecomeThePassword() throws IOException {
    var member = start(0, "# Ansible managed\n");
    start(1, "# Ansible managed\n");
    Awaitility.await()
        .failFast(member::hasBeenReady)
        .until(() -> !member.logLines("m0.password has only a comment").isEmpty());
  }

  @Test
  void aPasswordThatIsTooLongIsAnErrorInTheLog() throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "right\n");
    var member = alone("--auth-root-password-file=" + file);
    member.kill();
    Files.writeString(file, "ä".repeat(37));
    member.start();
    Awaitility.await().until(member::hasBeenReady);
    assertThat(member.logLines("has 74 bytes")).isNotEmpty();
    assertThat(run(member, "auth disable", "--user=root:right")).contains("Disabled");
    member.kill();
    member.start();
    Awaitility.await()
        .until(() -> !member.logLines("retries after: the password of root in").isEmpty());
    member.kill();

    Files.writeString(file, "a".repeat(72));
    member.start();
    Awaitility.await().until(member::hasBeenReady);
    assertThat(member.logLines("To keep it off")).isNotEmpty();
  }

  @Test
  void anEmptyFileDoesNotLeaveTheMemberOpen() throws IOException {
    var member = start(0, "\n");
    assertThat(member.awaitExit()).isEqualTo(1);
    assertThat(member.log()).anyMatch(line -> line.contains("m0.password is empty"));
    assertThat(member.flags().dataDir()).doesNotExist();
  }
}
