package sampo.cli.connect;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import sampo.cli.process.CommandFailed;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthStatusRequest;
import sampo.etcd.etcdserverpb.AuthStatusResponse;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.net.GrpcErrors;
import sampo.tools.client.Connection;
import sampo.tools.client.Dial;

/// Learns the state of authentication, also from etcd 3.4, which has no call for it. A move from
/// that release must notice changes of users and roles too.
public final class AuthState {

  private static final String REVISION = "etcd_debugging_auth_revision ";

  private AuthState() {}

  /// The result of a login.
  public enum LoginResult {
    ACCEPTED,
    REJECTED,
    AUTHENTICATION_OFF
  }

  /// Tries a password. That needs no permission, and changes no stored data.
  ///
  /// @throws StatusRuntimeException if the member cannot tell
  public static LoginResult tryLogin(
      Connection cluster, String endpoint, String user, String password) {
    var login = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    try {
      var _ = cluster.at(endpoint, AuthGrpc.getAuthenticateMethod(), login);
      return LoginResult.ACCEPTED;
    } catch (StatusRuntimeException failed) {
      if (GrpcErrors.is(EtcdError.AUTH_NOT_ENABLED, failed.getStatus())) {
        return LoginResult.AUTHENTICATION_OFF;
      }
      if (GrpcErrors.is(EtcdError.AUTH_FAILED, failed.getStatus())
          || GrpcErrors.is(EtcdError.NO_PASSWORD_USER, failed.getStatus())) {
        return LoginResult.REJECTED;
      }
      throw failed;
    }
  }

  /// Whether authentication is on, by a login of the empty name, which no user can have.
  ///
  /// @throws StatusRuntimeException if the member cannot tell
  public static boolean isOn(Connection cluster, String endpoint) {
    return tryLogin(cluster, endpoint, "", "") != LoginResult.AUTHENTICATION_OFF;
  }

  /// @throws StatusRuntimeException if the request has failed
  public static AuthStatusResponse of(Connection cluster, ClientOptions options) {
    try {
      return cluster.read(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
    } catch (StatusRuntimeException failed) {
      String endpoint = cluster.endpoints().getFirst();
      if (failed.getStatus().getCode() != Status.Code.UNIMPLEMENTED || Dial.isSocket(endpoint)) {
        throw failed;
      }
      // A login is linearizable, so the metrics are up to date after it.
      var status = AuthStatusResponse.newBuilder().setEnabled(isOn(cluster, endpoint));
      String line = revisionLines(options, endpoint).stream().findFirst().orElseThrow(() -> failed);
      return status
          .setAuthRevision((long) Double.parseDouble(line.substring(REVISION.length())))
          .build();
    }
  }

  private static List<String> revisionLines(ClientOptions options, String endpoint) {
    try {
      return options.metrics(endpoint, REVISION);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CommandFailed(CommandFailed.INTERRUPTED, "interrupted");
    }
  }
}
