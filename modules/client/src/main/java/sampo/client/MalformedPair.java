package sampo.client;

import com.google.protobuf.ByteString;
import sampo.etcd.mvccpb.KeyValue;

/// A pair that a [Codec] cannot decode, in a watch or a list of a [KeySpace]. The message names the
/// key.
public final class MalformedPair extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient KeyValue pair;

  MalformedPair(KeyValue pair, RuntimeException cause) {
    super(
        "the pair of key \"%s\" (revision %d) cannot be decoded: %s"
            .formatted(pair.getKey().toStringUtf8(), pair.getModRevision(), cause),
        cause);
    this.pair = pair;
  }

  /// The key, with the prefix of the key space.
  public ByteString key() {
    return pair.getKey();
  }

  /// The revision of the put.
  public long revision() {
    return pair.getModRevision();
  }
}
