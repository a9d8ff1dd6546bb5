package sampo.cli.move;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.AuthState;
import sampo.cli.connect.ExitCodes;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.etcd.etcdserverpb.Member;
import sampo.state.auth.Passwords;
import sampo.tls.ClientContext;
import sampo.tools.client.Login;

/// Compares what etcd responds with the new settings: health, size, users and members.
record ClusterComparison(NewMemberCheck next, RunningEtcd etcd, EtcdClient client) {

  private static final String CREDENTIALS =
      "Give a client certificate that etcd accepts as --cert and --key, or a longer"
          + " --command-timeout.";

  private Settings member() {
    return next.settings();
  }

  private MoveFindings findings() {
    return next.findings();
  }

  /// etcd's `/health` fails with an alarm, and without a quorum.
  void checkHealth() throws InterruptedException {
    try {
      var health = client.get("/health").orElseThrow(() -> new IOException("it has no /health"));
      if (health.statusCode() != 200) {
        findings()
            .problem(
                Subject.health,
                "etcd is not healthy, or has an alarm: " + health.body().strip(),
                "See sampo endpoint health and sampo alarm list. After an aborted switch, run:"
                    + " sampo alarm disarm");
      }
    } catch (IOException failed) {
      unknown(Subject.health, "etcd's health", failed);
    }
  }

  void checkSize() throws IOException, InterruptedException {
    List<String> metrics;
    try {
      metrics = client.get("/metrics").map(HttpResponse::body).orElse("").lines().toList();
    } catch (IOException failed) {
      unknown(Subject.disk, "the size of etcd's store", failed);
      return;
    }
    if (metrics.stream().anyMatch(line -> line.startsWith("sampo_"))) {
      next.reportRunning();
    }
    var used = metric(metrics, "etcd_mvcc_db_total_size_in_use_in_bytes ");
    var quota = metric(metrics, "etcd_server_quota_backend_bytes ");
    if (used.isEmpty() || quota.isEmpty()) {
      unknown(Subject.disk, "the size of etcd's store", new IOException("its metrics lack it"));
      return;
    }
    next.checkRoom(used.getAsLong());
    long own = member().service().space().quotaBytes();
    if (own <= used.getAsLong()) {
      findings()
          .problem(
              Subject.disk,
              "etcd's store has %d bytes in use, so the quota of %d would reject all writes"
                  .formatted(used.getAsLong(), own),
              "Raise quota-backend-bytes, or compact etcd's history.");
    } else if (own < (quota.getAsLong() < 0 ? Long.MAX_VALUE : quota.getAsLong())) {
      SettingsComparison.lower("quota-backend-bytes", quota.getAsLong(), own, findings());
    }
  }

  private static OptionalLong metric(List<String> metrics, String prefix) {
    return metrics.stream()
        .filter(line -> line.startsWith(prefix))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(prefix.length())))
        .findFirst();
  }

  /// Compares authentication, and then the members, whose list may need a login.
  void checkUsersAndMembers() throws IOException, InterruptedException {
    String password = next.rootPassword();
    var login = client.options().dial().login();
    try (var connection = client.connect(null)) {
      boolean isOn = AuthState.isOn(connection, client.endpoint());
      compareLogins(isOn, !password.isEmpty());
      if (isOn && !password.isEmpty()) {
        var result = AuthState.tryLogin(connection, client.endpoint(), "root", password);
        if (result != AuthState.LoginResult.ACCEPTED) {
          password("etcd rejects it, and root keeps the password that it has in etcd");
        } else if (login == null) {
          login = new Login("root", password);
        }
      } else if (password.getBytes(UTF_8).length > Passwords.MAX_BYTES) {
        findings()
            .problem(
                Subject.files,
                "root's password has more than %d bytes".formatted(Passwords.MAX_BYTES),
                "Write a shorter one into " + member().security().auth().rootPasswordFile());
      }
    } catch (StatusRuntimeException failed) {
      unknown(Subject.authentication, "etcd's authentication", failed);
    }
    compareMembers(login);
  }

  private void password(String why) {
    var file = member().security().auth().rootPasswordFile();
    findings()
        .problem(
            Subject.password,
            "%s is not root's password: %s".formatted(file, why),
            "Write etcd's password into it. sampo init takes it as --root-password-file."
                + " A root without a password logs in only by certificate.");
  }

  private void compareLogins(boolean isOn, boolean hasPassword) throws InterruptedException {
    boolean byCertificate = member().security().clients().clientCertAuth();
    var old = etcd.settings();
    boolean wasByCertificate = old != null && old.security().clients().clientCertAuth();
    if (!isOn && hasPassword) {
      findings()
          .problem(
              Subject.authentication,
              "authentication is off in etcd, and the new member enables it. That locks out each"
                  + " client without a user, or without a role for its keys",
              "Remove auth-root-password-file. Or add each client to etcd, under the common name of"
                  + " its certificate (sampo user add NAME --no-password, sampo user grant-role),"
                  + " and then accept this.");
    } else if (isOn && wasByCertificate && !byCertificate) {
      findings()
          .problem(
              Subject.authentication,
              "clients log in to etcd by certificate, and could not at the new member",
              "Set client-cert-auth: true.");
    }
    // With authentication and client-cert-auth, etcd's gateway rejects a common name too.
    compareGateways((isOn || hasPassword) && byCertificate && !(isOn && wasByCertificate));
  }

  /// @param beginsToLogIn whether common names become users only with the move
  private void compareGateways(boolean beginsToLogIn) throws InterruptedException {
    var http = member().service().http();
    if (!http.gateway() && hasGateway()) {
      findings()
          .problem(
              Subject.gateway,
              "etcd has the JSON gateway, and the new member would not",
              "Set enable-grpc-gateway: true.");
    } else if (beginsToLogIn && !http.certificateLogin() && hasGateway()) {
      findings()
          .problem(
              Subject.gateway,
              "the JSON gateway would reject clients whose certificate has a common name, such as"
                  + " Patroni. etcd serves them, and does not tell whether there are any",
              "Set grpc-gateway-cert-auth: true, which logs them in as that user.");
    }
  }

  /// The gateway knows this path, although only for another method. Unknown counts as yes.
  private boolean hasGateway() throws InterruptedException {
    try {
      return client.get("/v3/kv/range").isPresent();
    } catch (IOException unknown) {
      return true;
    }
  }

  /// Each machine compares its list with etcd's, so the lists of all machines agree.
  private void compareMembers(@Nullable Login login) throws InterruptedException {
    List<Member> members;
    try {
      members = members(login);
    } catch (IOException failed) {
      findings()
          .unknown(
              Subject.members,
              "cannot learn etcd's members: " + ExitCodes.reason(failed),
              "Log in as root, with --user, or with --cert and --key.");
      return;
    }
    Set<String> listed = new TreeSet<>();
    member()
        .initialCluster()
        .members()
        .values()
        .forEach(urls -> listed.add(urls.getFirst().address()));
    var running = members.stream().map(one -> HttpUrl.addresses(one.getPeerURLsList())).toList();
    if (running.size() != listed.size()
        || running.stream().anyMatch(urls -> urls.stream().noneMatch(listed::contains))) {
      findings()
          .problem(
              Subject.members,
              "etcd's members are at %s, and initial-cluster has %s"
                  .formatted(running.stream().flatMap(List::stream).sorted().toList(), listed),
              "List each member of etcd with its peer URL, on all machines.");
    }
  }

  private List<Member> members(@Nullable Login login) throws IOException, InterruptedException {
    try {
      return client.members(login);
    } catch (StatusRuntimeException rejected) {
      var url = member().listenPeerUrls().getFirst();
      var port = etcd.listeners().stream().filter(listener -> listener.overlaps(url)).findFirst();
      if (port.isEmpty()) {
        throw new IOException(ExitCodes.reason(rejected), rejected);
      }
      var files = NewMemberCheck.filesOf(member().security().peers(), List.of(url));
      var tls =
          files == null
              ? ClientContext.of(null, null, null, true)
              : ClientContext.of(
                  null,
                  Objects.requireNonNullElse(files.clientCertificate(), files.certificate()),
                  Objects.requireNonNullElse(files.clientKey(), files.key()),
                  true);
      return client.membersAtPeerPort(port.get().targetUrl(url.secure()), tls.context());
    }
  }

  private void unknown(Subject subject, String what, Exception failure) {
    findings()
        .unknown(
            subject, "cannot learn %s: %s".formatted(what, ExitCodes.reason(failure)), CREDENTIALS);
  }
}
