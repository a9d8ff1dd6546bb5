package sampo.state.watch;

import com.google.protobuf.ByteString;
import sampo.etcd.KeyRange;

/// The permission of the client of a stream to watch keys. Only the thread of the stream uses it.
///
/// A watcher is canceled when its user loses the permission to read its keys, gets a new password,
/// or is deleted. etcd checks the permission only when the watcher is created. The expiry of a
/// token cancels nothing, because clients would lose their watches every few minutes.
public interface WatchPermission {

  /// Permits everything.
  WatchPermission FREE =
      new WatchPermission() {
        @Override
        public void check(ByteString key, ByteString rangeEnd) {}

        @Override
        public Object basis() {
          return this;
        }

        @Override
        public boolean stillCovers(KeyRange keys) {
          return true;
        }
      };

  /// Raises an [sampo.etcd.EtcdException], which is sent to the client, if the client may not
  /// create a watcher.
  ///
  /// @param key as in the request
  /// @param rangeEnd as in the request
  void check(ByteString key, ByteString rangeEnd);

  /// The basis of all decisions, such as the current users and roles. Decisions hold as long as it
  /// is the same object. It changes before an event is published that it may forbid.
  Object basis();

  /// Whether the client may still have a watcher that was created before the basis has changed.
  boolean stillCovers(KeyRange keys);
}
