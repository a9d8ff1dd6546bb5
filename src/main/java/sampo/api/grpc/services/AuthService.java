package sampo.api.grpc.services;

import io.grpc.ServerServiceDefinition;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.service.Auth;

/// `etcdserverpb.Auth`.
public final class AuthService {

  private AuthService() {}

  public static ServerServiceDefinition create(Auth auth, ServiceBuilder.Context context) {
    return new ServiceBuilder(AuthGrpc.SERVICE_NAME, context)
        .unary(AuthGrpc.getAuthEnableMethod(), auth::enable)
        .unary(AuthGrpc.getAuthDisableMethod(), auth::disable)
        .unary(AuthGrpc.getAuthStatusMethod(), auth::status)
        .unary(AuthGrpc.getAuthenticateMethod(), auth::authenticate)
        .unary(AuthGrpc.getUserAddMethod(), auth::addUser)
        .unary(AuthGrpc.getUserGetMethod(), auth::getUser)
        .unary(AuthGrpc.getUserListMethod(), auth::listUsers)
        .unary(AuthGrpc.getUserDeleteMethod(), auth::deleteUser)
        .unary(AuthGrpc.getUserChangePasswordMethod(), auth::changePassword)
        .unary(AuthGrpc.getUserGrantRoleMethod(), auth::grantRole)
        .unary(AuthGrpc.getUserRevokeRoleMethod(), auth::revokeRole)
        .unary(AuthGrpc.getRoleAddMethod(), auth::addRole)
        .unary(AuthGrpc.getRoleGetMethod(), auth::getRole)
        .unary(AuthGrpc.getRoleListMethod(), auth::listRoles)
        .unary(AuthGrpc.getRoleDeleteMethod(), auth::deleteRole)
        .unary(AuthGrpc.getRoleGrantPermissionMethod(), auth::grantPermission)
        .unary(AuthGrpc.getRoleRevokePermissionMethod(), auth::revokePermission)
        .build();
  }
}
