package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import sampo.api.Interceptor;
import sampo.etcd.KeyRange;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthUserListResponse;
import sampo.service.request.Caller;
import sampo.service.request.Permissions;
import sampo.state.auth.AccessCheck;

/// The users with their roles and the roles with their permissions, as this member has applied
/// them. The request is authorized and audited as a `UserList`.
record UserList(Permissions permissions, Interceptor interceptor) {

  CompletionStage<JsonObject> all(Caller caller) {
    var json = new JsonObject();
    return interceptor
        .call(
            AuthGrpc.getUserListMethod(),
            AuthUserListRequest.getDefaultInstance(),
            caller,
            false,
            (_, _) ->
                CompletableFuture.completedFuture(
                    permissions.read(caller, AccessCheck::requireRoot, () -> fill(json))))
        .thenApply(_ -> json);
  }

  private AuthUserListResponse fill(JsonObject json) {
    var state = permissions.state();
    var users = new JsonArray();
    state.users().values().forEach(user -> users.add(json(user)));
    var roles = new JsonArray();
    state.roles().values().forEach(role -> roles.add(json(role)));
    json.add("users", users);
    json.add("roles", roles);
    return AuthUserListResponse.getDefaultInstance();
  }

  private static JsonObject json(User user) {
    var roles = new JsonArray();
    user.getRolesList().forEach(roles::add);
    var json = new JsonObject();
    json.addProperty("name", user.getName());
    json.add("roles", roles);
    return json;
  }

  private static JsonObject json(Role role) {
    var grants = new JsonArray();
    for (var permission : role.getKeyPermissionList()) {
      var grant = WatcherList.json(KeyRange.of(permission.getKey(), permission.getRangeEnd()));
      grant.addProperty("type", permission.getPermType().name());
      grants.add(grant);
    }
    var json = new JsonObject();
    json.addProperty("name", role.getName());
    json.add("permissions", grants);
    return json;
  }
}
