package sampo.backup.past;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import sampo.backup.undo.StoredKeys;
import sampo.history.PastKeys;

/// A state of the past.
///
/// @param summary tells the user which state was chosen, and from where
/// @param warnings the doubts about the time, and the sources and files that have failed
/// @param isStandIn whether it is older than the requested state, which no source has
public record Past(
    long revision, PastKeys keys, List<String> summary, List<String> warnings, boolean isStandIn)
    implements AutoCloseable {

  /// All of that as the lines of a command.
  public List<String> notes() {
    var notes = new ArrayList<>(summary);
    warnings.forEach(warning -> notes.add("Note:   " + warning));
    if (isStandIn) {
      notes.add("Warning: no source has the state of that time, so this older one stands in.");
    }
    return notes;
  }

  public boolean isInStore() {
    return keys instanceof StoredKeys;
  }

  @Override
  public void close() throws IOException {
    keys.close();
  }
}
