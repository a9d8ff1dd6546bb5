package sampo.service.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.authpb.User;
import sampo.state.auth.AccessCheck;
import sampo.state.auth.AuthState;
import sampo.state.auth.AuthStore;
import sampo.state.auth.SimpleTokens;

final class PermissionsTest {

  private final AuthStore auth = AuthStore.fresh();
  private final Permissions permissions = new Permissions(auth, auth.tokens());

  private static AuthState state(long revision) {
    return AuthState.of(
        true, revision, List.of(User.newBuilder().setName("ann").build()), List.of());
  }

  private Caller ann() {
    var letters = SimpleTokens.letters();
    auth.tokens().add(SimpleTokens.digest(letters), "ann");
    return new Caller(Runnable::run, new Caller.Credentials(SimpleTokens.token(letters, 1), null));
  }

  // The data may have been written under the new permissions, which the caller might not have.
  @Test
  void aReadFailsIfUsersOrRolesChangeMeanwhile() {
    auth.replace(state(5));
    var ann = ann();
    assertThat(permissions.read(ann, AccessCheck::requireUser, () -> "data")).isEqualTo("data");
    assertThatThrownBy(() ->
            permissions.read(
                ann,
                AccessCheck::requireUser,
                () -> {
                  auth.replace(state(6));
                  return "data";
                }))
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.error()).isEqualTo(EtcdError.AUTH_OLD_REVISION));
  }

  @Test
  void aReadFromBeforeAuthFailsIfAuthIsTurnedOnMeanwhile() {
    assertThatThrownBy(() ->
            permissions.read(
                ann(),
                AccessCheck::requireUser,
                () -> {
                  auth.replace(state(5));
                  return "data";
                }))
        .isInstanceOf(EtcdException.class);
  }
}
