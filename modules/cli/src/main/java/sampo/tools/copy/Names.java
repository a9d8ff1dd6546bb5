package sampo.tools.copy;

import com.google.protobuf.ByteString;
import sampo.util.text.Characters;

/// The names of keys, leases, users and roles in messages.
final class Names {

  private static final int MAX_LENGTH = 100;

  private Names() {}

  static String key(ByteString key) {
    return "the key " + quoted(key);
  }

  /// In hexadecimal, as etcdctl prints and accepts it.
  static String lease(long id) {
    return "the lease %016x".formatted(id);
  }

  static String quoted(String name) {
    return quoted(ByteString.copyFromUtf8(name));
  }

  static String quoted(ByteString name) {
    String text =
        Characters.visible(name.substring(0, Math.min(name.size(), MAX_LENGTH)).toStringUtf8());
    return "\"" + text + (name.size() > MAX_LENGTH ? "...\"" : "\"");
  }
}
