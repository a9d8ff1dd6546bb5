package sampo.raft;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;

/// The first entry of a term in a log. A term has one leader, so all logs of one history that have
/// entries of the term have the same mark.
///
/// @param previousTerm the term of the entry before it
/// @param id the random number that the leader has put into the entry ([EntryTags]), [#UNTAGGED] or
///   [#UNKNOWN]
public record TermMark(long index, long term, long previousTerm, long id) {

  /// The id of an entry whose data were not read.
  static final long UNKNOWN = 0;

  /// The id of an entry from a leader of an older release.
  static final long UNTAGGED = 1;

  static TermMark of(Entry first, long previousTerm) {
    return new TermMark(first.index(), first.term(), previousTerm, EntryTags.idOf(first));
  }

  /// Whether no other history has this mark.
  boolean isUnique() {
    return id != UNKNOWN && id != UNTAGGED;
  }

  /// Whether two leaders have begun this term.
  boolean rivals(TermMark other) {
    return term == other.term
        && (index != other.index
            || previousTerm != other.previousTerm
            || (id != other.id && id != UNKNOWN && other.id != UNKNOWN));
  }

  /// Whether a log with this mark cannot have an entry, because terms never decrease along a log.
  boolean excludes(long otherIndex, long otherTerm) {
    return otherIndex < index
        ? otherTerm > previousTerm || (otherIndex == index - 1 && otherTerm != previousTerm)
        : otherTerm < term || (otherIndex == index && otherTerm != term);
  }

  /// Whether no log can have both marks.
  boolean excludes(TermMark other) {
    return excludes(other.index, other.term) || excludes(other.index - 1, other.previousTerm);
  }

  void write(CodedOutputStream out) throws IOException {
    out.writeUInt64NoTag(index);
    out.writeUInt64NoTag(term);
    out.writeUInt64NoTag(previousTerm);
    out.writeFixed64NoTag(id);
  }

  static TermMark read(CodedInputStream in) throws IOException {
    return new TermMark(in.readUInt64(), in.readUInt64(), in.readUInt64(), in.readFixed64());
  }
}
