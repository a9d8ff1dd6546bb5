package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import sampo.api.MemberServices;
import sampo.api.http.Request;
import sampo.config.SampoVersion;
import sampo.etcd.EtcdVersion;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthUserGetRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;
import sampo.state.auth.Principal;
import sampo.state.auth.StaleTokens;

/// The user of the page, and what this user may do.
final class Session {

  private final MemberContext member;
  private final MemberServices services;
  private final boolean editableWithoutAuth;

  Session(MemberContext member, MemberServices services, boolean editableWithoutAuth) {
    this.member = member;
    this.services = services;
    this.editableWithoutAuth = editableWithoutAuth;
  }

  /// Whether the page may change keys. What a user may change is checked with each change.
  boolean isEditable() {
    return member.permissions().areEnforced() || editableWithoutAuth;
  }

  /// Exchanges a password for the token that the page sends with its other requests.
  CompletionStage<JsonObject> login(Request request, Caller caller) {
    var credentials = KeyValues.body(request);
    var login =
        AuthenticateRequest.newBuilder()
            .setName(KeyValues.text(credentials, "name"))
            .setPassword(KeyValues.text(credentials, "password"))
            .setAllowStale(true)
            .build();
    return services
        .call(AuthGrpc.getAuthenticateMethod(), login, caller, false)
        .thenApply(done -> {
          var json = new JsonObject();
          json.addProperty("token", done.getToken());
          json.addProperty("stale", StaleTokens.isStale(done.getToken()));
          return json;
        });
  }

  CompletionStage<JsonObject> describe(Caller caller) {
    var json = new JsonObject();
    json.addProperty("version", EtcdVersion.SERVER);
    json.addProperty("sampoVersion", SampoVersion.CURRENT);
    json.addProperty("member", Long.toHexString(member.memberId()));
    json.addProperty("authentication", member.permissions().areEnforced());
    json.addProperty("editable", isEditable());
    if (!member.permissions().areEnforced()) {
      json.addProperty("root", true);
      json.addProperty("monitor", true);
      return CompletableFuture.completedFuture(json);
    }
    var login = member.permissions().of(caller);
    var check = login.allowingStale();
    check.requireUser();
    boolean root = check.isRoot();
    boolean stale = login.principal() instanceof Principal.Stale;
    json.addProperty("root", root);
    json.addProperty("monitor", check.mayMonitor());
    json.addProperty("stale", stale);
    if (!(check.principal() instanceof Principal.Named(var name, var _))) {
      return CompletableFuture.completedFuture(json);
    }
    json.addProperty("user", name);
    return root || stale ? CompletableFuture.completedFuture(json) : withRanges(json, name, caller);
  }

  /// Adds the keys that a user may read, with which the tree of keys begins, and those that the
  /// user may write.
  private CompletionStage<JsonObject> withRanges(JsonObject json, String name, Caller caller) {
    var request = AuthUserGetRequest.newBuilder().setName(name).build();
    return services
        .call(AuthGrpc.getUserGetMethod(), request, caller, false)
        .thenCompose(user -> {
          var roles =
              user.getRolesList().stream()
                  .map(role -> AuthRoleGetRequest.newBuilder().setRole(role).build())
                  .map(role -> services.call(AuthGrpc.getRoleGetMethod(), role, caller, false))
                  .toList();
          return CompletableFuture.allOf(roles.toArray(CompletableFuture[]::new))
              .thenApply(_ -> {
                var granted =
                    roles.stream().flatMap(role -> role.join().getPermList().stream()).toList();
                json.add("ranges", ranges(granted, Permission.Type.READ));
                json.add("writable", ranges(granted, Permission.Type.WRITE));
                return json;
              });
        });
  }

  private static JsonArray ranges(List<Permission> granted, Permission.Type type) {
    var ranges = new JsonArray();
    for (var permission : granted) {
      if (permission.getPermType() == type
          || permission.getPermType() == Permission.Type.READWRITE) {
        var range = new JsonObject();
        range.addProperty("key", Bytes64.of(permission.getKey()));
        range.addProperty("end", Bytes64.of(permission.getRangeEnd()));
        if (!ranges.contains(range)) {
          ranges.add(range);
        }
      }
    }
    return ranges;
  }
}
