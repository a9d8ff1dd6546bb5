package sampo.state.auth;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// A set of keys in which a permission check can skip all keys of a permitted range.
@FunctionalInterface
public interface SortedKeys {

  SortedKeys NONE = _ -> null;

  /// The first key that is not below `from`; null if there is none.
  @Nullable ByteString ceiling(ByteString from);
}
