package sampo.service;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.service.request.Caller;
import sampo.service.request.Permissions;
import sampo.service.request.Permissions.Admission;
import sampo.state.auth.Principal;
import sampo.state.auth.RequestRules;
import sampo.state.watch.WatchPermission;

/// The permission of one caller to watch keys, by the users and roles that this member has applied.
public final class ReadRights implements WatchPermission {

  private final Permissions permissions;
  private final Caller caller;

  /// The admission of a watcher, with the name of the user if one was ever proved; null while there
  /// is no watcher.
  private @Nullable Admission admitted;

  public ReadRights(Permissions permissions, Caller caller) {
    this.permissions = permissions;
    this.caller = caller;
  }

  @Override
  public void check(ByteString key, ByteString rangeEnd) {
    var now = permissions.admit(caller, check -> RequestRules.checkWatch(check, key, rangeEnd));
    if (admitted == null || now.principal() instanceof Principal.Named) {
      admitted = now;
    }
  }

  @Override
  public Object basis() {
    return permissions.state();
  }

  @Override
  public boolean stillCovers(KeyRange keys) {
    if (admitted == null) {
      return false;
    }
    try {
      permissions.ofOpenCall(caller, admitted).requireRead(keys);
      return true;
    } catch (EtcdException refused) {
      return false;
    }
  }
}
