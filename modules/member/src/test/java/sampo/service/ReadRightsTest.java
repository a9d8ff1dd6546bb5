package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.service.request.Caller;
import sampo.service.request.Permissions;
import sampo.state.auth.AuthState;
import sampo.state.auth.AuthStore;
import sampo.state.auth.SimpleTokens;

/// The rights of an open watch after its client has proved its name.
final class ReadRightsTest {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final ByteString KEY = ByteString.copyFromUtf8("a");
  private static final KeyRange KEYS = new KeyRange.OneKey(KEY);
  private static final String LETTERS = "abcdefghijklmnop";

  private final AtomicLong nanos = new AtomicLong();
  private final SimpleTokens tokens = new SimpleTokens(TTL, 10, nanos::get);
  private final AuthStore store = new AuthStore(tokens);
  private final Permissions permissions = new Permissions(store, tokens);

  private static AuthState state(long revision, String password, Permission.Type type) {
    var user = User.newBuilder().setName("alice").addRoles("reader");
    var permission = Permission.newBuilder().setPermType(type).setKey(KEY);
    return AuthState.of(
        true,
        revision,
        List.of(user.setPassword(ByteString.copyFromUtf8(password)).build()),
        List.of(Role.newBuilder().setName("reader").addKeyPermission(permission).build()));
  }

  private ReadRights rights(Caller.Credentials credentials) {
    return new ReadRights(permissions, new Caller(Runnable::run, credentials));
  }

  private ReadRights byToken() {
    store.replace(state(2, "old", Permission.Type.READ));
    tokens.add(SimpleTokens.digest(LETTERS), "alice");
    var rights = rights(new Caller.Credentials(SimpleTokens.token(LETTERS, 1), null));
    rights.check(KEY, ByteString.EMPTY);
    return rights;
  }

  /// A client that only watches sends no request that would keep its token alive.
  @Test
  void survivesTheEndOfItsTokenButNotThatOfItsRights() {
    var rights = byToken();
    nanos.addAndGet(2 * TTL.toNanos());
    store.replace(state(3, "old", Permission.Type.READWRITE));
    assertThatThrownBy(() -> rights.check(KEY, ByteString.EMPTY))
        .as("a new watcher")
        .hasMessage(EtcdError.INVALID_AUTH_TOKEN.text());
    assertThat(rights.stillCovers(KEYS)).isTrue();
    store.replace(state(4, "old", Permission.Type.WRITE));
    assertThat(rights.stillCovers(KEYS)).isFalse();
  }

  @Test
  void endsWithThePasswordThatProvedTheName() {
    var rights = byToken();
    store.replace(state(3, "new", Permission.Type.READ));
    assertThat(rights.stillCovers(KEYS)).isFalse();
  }

  @Test
  void survivesANewPasswordIfACertificateProvedTheName() {
    store.replace(state(2, "old", Permission.Type.READ));
    var rights = rights(new Caller.Credentials(null, "alice"));
    rights.check(KEY, ByteString.EMPTY);
    store.replace(state(3, "new", Permission.Type.READ));
    assertThat(rights.stillCovers(KEYS)).isTrue();
  }
}
