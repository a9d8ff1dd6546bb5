package sampo.etcd;

import java.util.List;
import sampo.etcd.mvccpb.KeyValue;

/// Marks the place in a response where a transport inserts key-values that it sends in chunks. The
/// mark is a key-value with a negative version, which no stored one has. No client receives it.
public final class Omitted {

  private Omitted() {}

  /// The mark for a positive number of key-values.
  public static KeyValue mark(long count) {
    return KeyValue.newBuilder().setVersion(-count).build();
  }

  public static boolean isMark(List<KeyValue> list) {
    return list.size() == 1 && list.get(0).getVersion() < 0;
  }

  /// The number of key-values that a list has or stands for.
  public static long count(List<KeyValue> list) {
    return isMark(list) ? -list.get(0).getVersion() : list.size();
  }
}
