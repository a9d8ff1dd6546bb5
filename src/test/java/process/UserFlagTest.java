package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Cluster;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.cli.RunInJvm;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;

/// All client commands accept etcdctl's flags and environment variables for a user. This class
/// finds a tool that does not log in, and variables that do not reach a real process.
@Tag("process")
@Tag("slow")
final class UserFlagTest {

  /// A password may contain a colon, a user name may not.
  private static final String PASSWORD = "pass:word";

  private static final String USER = "--user=root:" + PASSWORD;

  @RegisterExtension static final Cluster cluster = Cluster.of(1).with("--bcrypt-cost=4");

  @BeforeAll
  static void enable() throws Exception {
    assertThat(run("put", "a", "1", USER).exit()).as("while auth is off").isZero();
    var auth = AuthGrpc.newBlockingStub(cluster.member(0).channel());
    auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword(PASSWORD).build());
    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  private static RunInJvm.Ran run(String... words) throws Exception {
    return RunInJvm.run(cluster.endpoints(), 0, List.of(words));
  }

  private static Processes.Result runProcess(Map<String, String> environment, String... words) {
    List<String> all = new ArrayList<>(Program.client());
    all.addAll(List.of(words));
    all.add("--endpoints=" + cluster.endpoints());
    all.add("--command-timeout=30s");
    return Processes.run(environment, "\n\n\n", all);
  }

  @ParameterizedTest
  @ValueSource(strings = {"put a 1", "bench put --total=50"})
  void aCommandNeedsAndAcceptsAUser(String command) {
    var words = new ArrayList<>(List.of(command.split(" ", -1)));
    var anonymous = runProcess(Map.of(), words.toArray(String[]::new));
    assertThat(anonymous.exitCode()).as("%s", anonymous).isNotZero();

    words.add(USER);
    var user = runProcess(Map.of(), words.toArray(String[]::new));
    assertThat(user.exitCode()).as("%s", user).isZero();
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(
      strings = {
        "get a",
        "del b",
        "txn",
        "status",
        "members",
        "bench watch --total=20",
        "bench lease --keep-alive --total=20",
        "verify --seconds=1"
      })
  void soDoesEveryOtherCommand(String command) {
    aCommandNeedsAndAcceptsAUser(command);
  }

  @Test
  void theUserIsGivenByOneFlagTwoFlagsOrVariables() throws Exception {
    assertThat(run("get", "a", "--user", "root", "--password", PASSWORD).exit()).isZero();
    assertThat(runProcess(Map.of("ETCDCTL_USER", "root:" + PASSWORD), "get", "a").exitCode())
        .isZero();
    var separate = Map.of("ETCDCTL_USER", "root", "ETCDCTL_PASSWORD", PASSWORD);
    assertThat(runProcess(separate, "get", "a").exitCode()).isZero();
  }

  @Test
  void aWrongOrMissingPasswordIsReported() throws Exception {
    var guess = run("get", "a", "--user=root:guess");
    assertThat(guess.exit()).isEqualTo(1);
    assertThat(guess.err()).contains("authentication failed, invalid user ID or password");
    var withoutPassword = runProcess(Map.of(), "get", "a", "--user=root");
    assertThat(withoutPassword.exitCode()).isEqualTo(128);
    assertThat(withoutPassword.err()).contains("--user=root").contains("password");
  }
}
