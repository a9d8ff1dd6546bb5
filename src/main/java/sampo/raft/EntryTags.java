package sampo.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/// The numbers that a leader adds to the data of some entries, for [HistoryFence]. They are fields
/// that a `Proposal` does not declare, so every release stores and replicates them, and none
/// applies them. No release parses the data of a no-op.
final class EntryTags {

  /// The field with the random id of a term, in its first entry.
  private static final int TERM_ID = 1000;

  /// The field with the leader's commit index.
  private static final int COMMIT_INDEX = 1001;

  private EntryTags() {}

  static Entry withId(Entry first, long id) {
    return with(first, TERM_ID, id);
  }

  static long idOf(Entry first) {
    return find(first, TERM_ID, TermMark.UNTAGGED);
  }

  static Entry withCommitIndex(Entry entry, long index) {
    return with(entry, COMMIT_INDEX, index);
  }

  /// An index that is committed in every log that has the entry; 0 if the entry names none.
  static long commitIndexOf(Entry entry) {
    return Math.min(find(entry, COMMIT_INDEX, 0), entry.index() - 1);
  }

  private static Entry with(Entry entry, int number, long value) {
    var field = UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    ByteString tag = UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
    return new Entry(entry.index(), entry.term(), entry.kind(), entry.data().concat(tag));
  }

  private static long find(Entry entry, int number, long absent) {
    var in = entry.data().newCodedInput();
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == number) {
          return in.readUInt64();
        }
        in.skipField(tag);
      }
      return absent;
    } catch (IOException noProposal) {
      return absent;
    }
  }
}
