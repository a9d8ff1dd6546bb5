package sampo.api.dashboard;

import com.google.gson.JsonObject;
import sampo.state.mvcc.View;

/// Describes a revision in a response: its number, and its time and writer if they are recorded.
///
/// @param namesWriters true only for the role root, as in `sampo history`
record RevisionFacts(boolean namesWriters) {

  /// Returns `json`, with the fields `revision`, `time` (milliseconds since the epoch) and `user`.
  JsonObject add(View view, long revision, JsonObject json) {
    json.addProperty("revision", revision);
    var mark = view.times().markOf(revision);
    if (mark != null) {
      json.addProperty("time", mark.firstMillis());
      if (namesWriters && !mark.user().isEmpty()) {
        json.addProperty("user", mark.user());
      }
    }
    return json;
  }
}
