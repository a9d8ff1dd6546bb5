package sampo.state.mvcc.index;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// An index as bytes: its leaves in key order, with their arrays as they are in memory. A change of
/// these arrays is a new format of the checkpoint.
public final class IndexFormat {

  /// The number of children of each branch. The free slots prevent the next inserts from splitting
  /// every branch.
  private static final int FILL = IndexBranch.SLOTS - IndexBranch.SLOTS / 8;

  private IndexFormat() {}

  public static void write(IndexNode index, DataOutput out) throws IOException {
    writeLeaves(index, out);
    out.writeBoolean(false);
  }

  private static void writeLeaves(IndexNode node, DataOutput out) throws IOException {
    switch (node) {
      case IndexBranch branch -> {
        for (int i = 0; i < branch.size; i++) {
          writeLeaves(branch.child(i), out);
        }
      }
      case IndexLeaf leaf -> {
        out.writeBoolean(true);
        writeArray(leaf.packedKeys(), out);
        writeArray(leaf.shortHistories(), out);
        for (int i = 0; i < leaf.size; i++) {
          LongHistory history = leaf.longHistory(i);
          if (history != null) {
            writeHistory(history, out);
          }
        }
      }
    }
  }

  private static void writeHistory(LongHistory history, DataOutput out) throws IOException {
    out.writeInt(history.size());
    for (int i = 0; i < history.size(); i++) {
      writeArray(ShortHistory.encode(history.get(i)), out);
    }
  }

  private static void writeArray(byte[] bytes, DataOutput out) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /// Reads what [#write] has written. The caller must have verified the bytes by a checksum.
  public static IndexNode read(DataInput in) throws IOException {
    Object owner = new Object();
    List<IndexNode> nodes = new ArrayList<>();
    while (in.readBoolean()) {
      byte[] keys = readArray(in);
      byte[] shortHistories = readArray(in);
      List<LongHistory> longHistories = new ArrayList<>();
      for (int i = PackedKeys.size(keys) - 1; i >= 0; i--) {
        if (PackedBytes.length(shortHistories, i) == 0) {
          longHistories.add(readHistory(in));
        }
      }
      nodes.add(new IndexLeaf(owner, keys, shortHistories, longHistories));
    }
    while (nodes.size() > 1) {
      List<IndexNode> branches = new ArrayList<>();
      for (int from = 0; from < nodes.size(); from += FILL) {
        var children = nodes.subList(from, Math.min(nodes.size(), from + FILL));
        branches.add(IndexBranch.of(owner, from == 0 ? null : nodes.get(from - 1), children));
      }
      nodes = branches;
    }
    return nodes.getFirst();
  }

  private static LongHistory readHistory(DataInput in) throws IOException {
    int size = in.readInt();
    LongHistory history = PackedHistory.of(readRevision(in), readRevision(in), size);
    for (int i = 2; i < size; i++) {
      history = history.append(readRevision(in));
    }
    return history;
  }

  private static KeyRevision readRevision(DataInput in) throws IOException {
    byte[] bytes = readArray(in);
    return ShortHistory.decode(bytes, 0, bytes.length).get(0);
  }

  private static byte[] readArray(DataInput in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }
}
