package sampo.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The known [TermMark]s of a log, also of its compacted entries. Any may be missing, so a missing
/// one means nothing.
///
/// @param all in the order of the log: the oldest known one, and the newest ones
public record TermMarks(List<TermMark> all) {

  public static final TermMarks NONE = new TermMarks(List.of());

  private static final int MAX_MARKS = 2048;

  /// The last bytes of a row that has marks. Their size precedes it.
  private static final ByteString MAGIC = ByteString.copyFromUtf8("/terms/1");

  /// The marks after an entry; this object if it does not begin a term.
  ///
  /// @param previousTerm the term of the entry before it
  public TermMarks after(Entry entry, long previousTerm) {
    return entry.term() > previousTerm ? plus(TermMark.of(entry, previousTerm)) : this;
  }

  TermMarks plus(TermMark mark) {
    var next = new ArrayList<>(before(mark.index()).all);
    next.add(mark);
    if (next.size() > MAX_MARKS) {
      next.remove(1);
    }
    return new TermMarks(List.copyOf(next));
  }

  /// These marks without those from an index on.
  TermMarks before(long index) {
    return all.isEmpty() || all.getLast().index() < index
        ? this
        : new TermMarks(all.stream().filter(mark -> mark.index() < index).toList());
  }

  @Nullable TermMark newest() {
    return all.isEmpty() ? null : all.getLast();
  }

  /// The marks for a message: the oldest one, the last committed one, and the two newest. The first
  /// probe of a leader refers to the term before its own. It goes further back only after a
  /// response, which it compares with all of its marks.
  TermMarks excerpt(long commitIndex) {
    int size = all.size();
    if (size <= 3) {
      return this;
    }
    int committed = size - 2;
    while (committed > 0 && all.get(committed).index() > commitIndex) {
      committed--;
    }
    return new TermMarks(
        committed == 0 || committed == size - 2
            ? List.of(all.getFirst(), all.get(size - 2), all.getLast())
            : List.of(all.getFirst(), all.get(committed), all.get(size - 2), all.getLast()));
  }

  /// A row of a store with these marks at its end, where older releases skip them. They are their
  /// number, and for each its index, term and previous term (varints) and its id (8 bytes). Their
  /// size (4 bytes) and the text `/terms/1` follow. Id and size are little-endian.
  public ByteString appendTo(ByteString row) {
    if (all.isEmpty()) {
      return row;
    }
    var bytes = ByteString.newOutput();
    var out = CodedOutputStream.newInstance(bytes);
    try {
      write(out);
      out.writeFixed32NoTag(out.getTotalBytesWritten());
      out.flush();
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    return row.concat(bytes.toByteString()).concat(MAGIC);
  }

  /// The marks at the end of a row; [#NONE] if it has none.
  ///
  /// @throws IOException if they are malformed
  public static TermMarks atEndOf(ByteString row) throws IOException {
    int start = startIn(row);
    return start == row.size() ? NONE : read(row.substring(start).newCodedInput(), MAX_MARKS);
  }

  /// The position of the marks in a row; its size if it has none.
  static int startIn(ByteString row) throws IOException {
    int end = row.size() - MAGIC.size() - Integer.BYTES;
    if (end < 0 || !row.endsWith(MAGIC)) {
      return row.size();
    }
    int size = row.substring(end).newCodedInput().readFixed32();
    if (size < 0 || size > end) {
      throw new IOException("the marks of terms have a wrong size");
    }
    return end - size;
  }

  void write(CodedOutputStream out) throws IOException {
    out.writeUInt32NoTag(all.size());
    for (TermMark mark : all) {
      mark.write(out);
    }
  }

  static TermMarks read(CodedInputStream in, int most) throws IOException {
    int count = in.readUInt32();
    if (count < 0 || count > most) {
      throw new IOException("too many marks of terms");
    }
    var marks = new TermMark[count];
    for (int i = 0; i < count; i++) {
      marks[i] = TermMark.read(in);
    }
    return new TermMarks(List.of(marks));
  }
}
