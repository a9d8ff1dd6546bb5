package sampo.raft;

import com.google.protobuf.ByteString;
import java.util.List;
import sampo.util.Coded;

/// An entry of the Raft log.
///
/// @param index the position in the log, from 1
/// @param term the term of the leader that created the entry
/// @param kind the type of the data
/// @param data the encoded proposal; empty for a no-op
public record Entry(long index, long term, Kind kind, ByteString data) {

  /// The type of an entry.
  public enum Kind implements Coded {
    /// The first entry of each leader. Once it is committed, all entries of earlier terms are too
    /// (paper §8).
    NO_OP(0),
    /// A `sampo.raft.proposal.wire.Proposal`.
    PROPOSAL(1),
    /// A proposal that changes the members, as the leader has accepted it ([Membership#of(Entry)]).
    MEMBERSHIP(2);

    private static final Kind[] ALL = values();

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }

    /// @throws IllegalArgumentException if no kind has this code
    public static Kind of(int code) {
      return Coded.find(ALL, code, "entry kind");
    }
  }

  public static Entry noOp(long index, long term) {
    return new Entry(index, term, Kind.NO_OP, ByteString.EMPTY);
  }

  public static Entry proposal(long index, long term, ByteString data) {
    return new Entry(index, term, Kind.PROPOSAL, data);
  }

  /// An entry that brings a new [Membership].
  public static Entry membership(long index, long term, ByteString data) {
    return new Entry(index, term, Kind.MEMBERSHIP, data);
  }

  public EntryId id() {
    return new EntryId(index, term);
  }

  /// The size of this entry in memory and in a message, in bytes: its data and a fixed overhead.
  public int size() {
    return data.size() + 32;
  }

  /// The size of all `entries`, in bytes.
  public static long sizeOf(List<Entry> entries) {
    long size = 0;
    for (Entry entry : entries) {
      size += entry.size();
    }
    return size;
  }
}
