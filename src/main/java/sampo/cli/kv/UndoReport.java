package sampo.cli.kv;

import com.google.common.base.CaseFormat;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.PrintStream;
import java.util.Base64;
import java.util.Locale;
import sampo.cli.text.GoText;
import sampo.etcd.KeyRange;
import sampo.undo.Action;
import sampo.undo.Step;
import sampo.undo.Tally;

/// The output of `sampo undo`.
///
/// @param out for people; standard error if standard output has JSON
record UndoReport(PrintStream out) {

  /// One line for a key, for `--list`.
  void list(Step step) {
    out.println(name(step.action(), CaseFormat.LOWER_HYPHEN) + " " + GoText.quoted(step.key()));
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
      out.println(heading(action).formatted(count == 1 ? "1 key" : count + " keys") + suffix + ":");
      tally.keys(action).forEach(key -> out.println("  " + GoText.quoted(key)));
      if (count > Tally.LISTED) {
        out.println("  and " + (count - Tally.LISTED) + " more (--list shows all)");
      }
    }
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
      all.add(name(action, CaseFormat.LOWER_UNDERSCORE), one);
    }
    return all;
  }

  private static String name(Action action, CaseFormat format) {
    return CaseFormat.UPPER_UNDERSCORE.to(format, action.name());
  }
}
