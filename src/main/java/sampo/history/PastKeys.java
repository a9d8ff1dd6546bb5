package sampo.history;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import sampo.etcd.mvccpb.KeyValue;

/// The key-values that a range had at one revision, read once in key order.
public interface PastKeys extends Closeable {

  /// The next page, of a few MiB at most; empty after the last one.
  List<KeyValue> next() throws IOException;

  @Override
  default void close() throws IOException {}
}
