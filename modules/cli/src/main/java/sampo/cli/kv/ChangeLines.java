package sampo.cli.kv;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.io.PrintStream;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import sampo.cli.text.GoText;
import sampo.etcd.mvccpb.Event;
import sampo.history.TimeMark;
import sampo.history.Times;
import sampo.util.text.Characters;

/// Prints events, which arrive in order, as the lines of `sampo history`. Revisions that only put
/// share a line if they have the same mark. Any other revision has its own line, so the revision
/// before a deletion is always visible.
final class ChangeLines implements Consumer<Event> {

  private static final String COLUMNS = "%-25s  %-15s  %6s  %7s  %-10s  %s%n";

  /// @param mark null if the time is unknown
  /// @param key the first one that was changed
  private record Line(
      @Nullable TimeMark mark, long first, long last, long puts, long deletions, ByteString key) {
    Line plus(Line next) {
      return new Line(mark, first, next.last, puts + next.puts, deletions + next.deletions, key);
    }
  }

  private final PrintStream out;
  private final boolean json;
  private final LongFunction<@Nullable TimeMark> marks;
  private @Nullable Line line;
  private @Nullable Line revision;
  private boolean hasTitle;

  /// @param marks finds the mark of a revision; called with ascending revisions
  ChangeLines(PrintStream out, boolean json, LongFunction<@Nullable TimeMark> marks) {
    this.out = out;
    this.json = json;
    this.marks = marks;
  }

  @Override
  public void accept(Event event) {
    long main = event.getKv().getModRevision();
    if (revision != null && revision.last != main) {
      endRevision();
    }
    int deletions = event.getType() == Event.EventType.DELETE ? 1 : 0;
    var mark = revision == null ? marks.apply(main) : revision.mark;
    var one = new Line(mark, main, main, 1 - deletions, deletions, event.getKv().getKey());
    revision = revision == null ? one : revision.plus(one);
  }

  private void endRevision() {
    if (line != null
        && revision != null
        && revision.mark != null
        && Objects.equals(line.mark, revision.mark)
        && line.deletions + revision.deletions == 0) {
      line = line.plus(revision);
    } else {
      print();
      line = revision;
    }
    revision = null;
  }

  /// Prints the last line.
  void finish() {
    endRevision();
    print();
    out.flush();
  }

  boolean isEmpty() {
    return !hasTitle;
  }

  private void print() {
    if (line == null) {
      return;
    }
    if (!hasTitle && !json) {
      out.printf(Locale.ROOT, COLUMNS, "TIME", "REVISION", "PUT", "DELETED", "USER", "FIRST KEY");
    }
    hasTitle = true;
    String time = line.mark == null ? "" : Times.format(line.mark.time());
    String user = line.mark == null ? "" : line.mark.user();
    if (json) {
      out.println(json(line, time, user));
    } else {
      out.printf(
          Locale.ROOT,
          COLUMNS,
          time.isEmpty() ? "-" : time,
          line.first == line.last ? Long.toString(line.first) : line.first + "-" + line.last,
          line.puts,
          line.deletions,
          user.isEmpty() ? "-" : Characters.visible(user),
          GoText.quoted(line.key));
    }
  }

  private static JsonObject json(Line line, String time, String user) {
    var json = new JsonObject();
    json.addProperty("time", time);
    json.addProperty("first_revision", line.first);
    json.addProperty("last_revision", line.last);
    json.addProperty("put", line.puts);
    json.addProperty("deleted", line.deletions);
    json.addProperty("user", user);
    json.addProperty("first_key", Base64.getEncoder().encodeToString(line.key.toByteArray()));
    return json;
  }
}
