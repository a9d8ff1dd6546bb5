package sampo.state.mvcc.index;

import java.util.Arrays;

/// Encodes a [KeyRevision] or a [DeletedKey] as varints, which take about ten bytes instead of the
/// 48 of an object. An instance is a position in such bytes.
final class ShortHistory {

  /// The encoding of a [LongHistory], which stays an object.
  private static final byte[] NONE = {};

  private static final int MAX_BYTES = 9 * 10;

  private byte[] bytes;
  private int at;

  private ShortHistory(byte[] bytes, int at) {
    this.bytes = bytes;
    this.at = at;
  }

  static byte[] encode(KeyHistory history) {
    return switch (history) {
      case LongHistory _ -> NONE;
      case KeyRevision only -> beginWith(only).written();
      case DeletedKey(var only, long main, int sub, int row) ->
          beginWith(only).write(main - only.main()).write(sub).write(row).written();
    };
  }

  private static ShortHistory beginWith(KeyRevision only) {
    return new ShortHistory(new byte[MAX_BYTES], 0)
        .write(only.main())
        .write(only.sub())
        .write(only.main() - only.create())
        .write(only.version())
        .write(only.lease())
        .write(only.bytes());
  }

  /// Decodes the bytes from `from` on and before `to`, which must not be empty.
  static KeyHistory decode(byte[] bytes, int from, int to) {
    var in = new ShortHistory(bytes, from);
    long main = in.read();
    var only =
        new KeyRevision(
            (int) in.read(), main, main - in.read(), in.read(), in.read(), (int) in.read());
    return in.at == to
        ? only
        : new DeletedKey(only, main + in.read(), (int) in.read(), (int) in.read());
  }

  /// A reader for [#load].
  static ShortHistory reader() {
    return new ShortHistory(NONE, 0);
  }

  /// As [#decode] and [KeyHistory#at], but into a cursor, without creating an object.
  ///
  /// @return whether the key existed at the store revision
  boolean load(byte[] encoded, int from, int to, long revision, KeyCursor into) {
    bytes = encoded;
    at = from;
    into.main = read();
    if (into.main > revision) {
      return false;
    }
    into.sub = (int) read();
    into.create = into.main - read();
    into.version = read();
    into.lease = read();
    into.bytes = (int) read();
    return into.version != 0 && (at == to || into.main + read() > revision);
  }

  private ShortHistory write(long number) {
    long rest = number;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      bytes[at++] = (byte) (rest | 0x80);
    }
    bytes[at++] = (byte) rest;
    return this;
  }

  private byte[] written() {
    return Arrays.copyOf(bytes, at);
  }

  private long read() {
    long number = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = bytes[at++];
      number |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return number;
      }
    }
  }
}
