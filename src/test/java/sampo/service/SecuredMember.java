package sampo.service;

import com.google.protobuf.ByteString;
import java.util.List;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.fixture.JvmMember;
import sampo.service.request.Caller;
import sampo.state.auth.AuthState;
import sampo.state.auth.SimpleTokens;

/// Gives a [JvmMember] users and roles as a restored backup would.
final class SecuredMember {

  static final Caller INSIDE = Caller.inside(Runnable::run);

  private SecuredMember() {}

  static Permission permission(Permission.Type type, String key, String end) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(end))
        .build();
  }

  /// Enables auth. The user `ann` has the role `app` with these permissions, and the user `admin`
  /// has the role `root`.
  static void secure(JvmMember member, Permission... permissions) {
    var ann = User.newBuilder().setName("ann").addRoles("app").setPassword(hash("ann"));
    var admin = User.newBuilder().setName("admin").addRoles("root").setPassword(hash("admin"));
    var app = Role.newBuilder().setName("app").addAllKeyPermission(List.of(permissions));
    member
        .authStore()
        .replace(AuthState.of(true, 5, List.of(ann.build(), admin.build()), List.of(app.build())));
  }

  private static ByteString hash(String user) {
    return ByteString.copyFromUtf8("the hash of " + user);
  }

  /// The credentials of a user whose token the member knows.
  static Caller.Credentials login(JvmMember member, String user) {
    var letters = SimpleTokens.letters();
    member.authStore().tokens().add(SimpleTokens.digest(letters), user);
    return new Caller.Credentials(SimpleTokens.token(letters, 0), null);
  }
}
