package sampo.cli.kv;

import com.google.common.base.CaseFormat;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.PrintStream;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import sampo.backup.undo.Action;
import sampo.backup.undo.Tally;
import sampo.backup.undo.Tally.Excerpt;
import sampo.backup.undo.Tally.Group;
import sampo.backup.undo.UndoStep;
import sampo.cli.text.GoText;
import sampo.etcd.KeyRange;
import sampo.etcd.mvccpb.KeyValue;

/// The output of `sampo undo`.
///
/// @param out for people; standard error if standard output has JSON
/// @param showsValues whether each key is followed by its past and current value
record UndoReport(PrintStream out, boolean showsValues) {

  /// One line for a key, for `--list`.
  void list(UndoStep step) {
    out.println(
        name(step.action(), CaseFormat.LOWER_HYPHEN)
            + " "
            + GoText.quoted(step.key())
            + values(whole(step.past()), whole(step.current())));
  }

  private static @Nullable Excerpt whole(@Nullable KeyValue keyValue) {
    return keyValue == null ? null : new Excerpt(keyValue.getValue(), keyValue.getValue().size());
  }

  private String values(@Nullable Excerpt past, @Nullable Excerpt current) {
    return showsValues ? value(" then ", past) + value(" now ", current) : "";
  }

  private static String value(String label, @Nullable Excerpt value) {
    if (value == null) {
      return "";
    }
    boolean isCut = value.start().size() < value.size();
    return label + GoText.quoted(value.start()) + (isCut ? "... (" + value.size() + " bytes)" : "");
  }

  /// Prints the count and the first keys of each action of a plan.
  void preview(Tally plan) {
    for (Action action : Action.values()) {
      print(plan, action, "");
    }
  }

  /// Says that both states are empty, as they are for a mistyped argument.
  void noKeys(KeyRange range) {
    out.println(
        range.rangeEnd().isEmpty()
            ? "This key did not exist then, and does not exist now."
            : "No key had this prefix then, or has it now.");
  }

  /// Prints what was written, and the keys that were skipped after the preview.
  void result(Tally done) {
    print(done, Action.CONFLICT, "");
    print(done, Action.LEASE_ENDED, " after the preview");
    print(done, Action.TOO_LARGE, "");
    print(done, Action.DENIED, "");
    out.printf(
        Locale.ROOT,
        "Restored %d, reverted %d and removed %d keys.%n",
        done.count(Action.RESTORE),
        done.count(Action.REVERT),
        done.count(Action.REMOVE));
  }

  private void print(Tally tally, Action action, String suffix) {
    long count = tally.count(action);
    if (count > 0) {
      out.println(heading(action).formatted(keys(count)) + suffix + ":");
      print(tally.plain(action));
    }
    Group leased = tally.leased(action);
    if (leased.count() > 0) {
      out.println(
          "Of these, " + keys(leased.count()) + " with a lease, which a running client may own:");
      print(leased);
    }
  }

  private void print(Group group) {
    for (var each : group.first()) {
      out.println("  " + GoText.quoted(each.key()) + values(each.past(), each.current()));
    }
    if (group.count() > Tally.LISTED) {
      out.println("  and " + (group.count() - Tally.LISTED) + " more (--list shows all)");
    }
  }

  static String keys(long count) {
    return count == 1 ? "1 key" : count + " keys";
  }

  private static String heading(Action action) {
    return switch (action) {
      case RESTORE -> "Restore %s, deleted since";
      case REVERT -> "Revert %s, changed since";
      case REMOVE -> "Remove %s, created since";
      case KEEP_CHANGED -> "Keep %s, changed since (--revert-changed reverts them)";
      case KEEP_NEWER -> "Keep %s, created since (--remove-newer removes them)";
      case LEASE_ENDED -> "Skip %s whose lease has ended";
      case CONFLICT -> "Skip %s that somebody has written after the preview";
      case TOO_LARGE -> "Skip %s, too large for a transaction (--max-request-bytes of the members)";
      case LOCK -> "Skip %s of locks or elections (--include-locks writes them)";
      case DENIED -> "Skip %s that this user may not write, or whose lease has such a key";
      case KEEP_DELETED -> "Keep %s deleted, as a later revision has deleted them";
    };
  }

  /// The counts and the first keys, in base64 as in etcd's JSON.
  static JsonObject json(Tally tally) {
    var all = new JsonObject();
    for (Action action : Action.values()) {
      var keys = new JsonArray();
      tally
          .keys(action)
          .forEach(key -> keys.add(Base64.getEncoder().encodeToString(key.toByteArray())));
      var one = new JsonObject();
      one.addProperty("count", tally.count(action));
      one.add("keys", keys);
      if (action.writes()) {
        one.addProperty("with_lease", tally.leased(action).count());
      }
      all.add(name(action, CaseFormat.LOWER_UNDERSCORE), one);
    }
    return all;
  }

  private static String name(Action action, CaseFormat format) {
    return CaseFormat.UPPER_UNDERSCORE.to(format, action.name());
  }
}
