package sampo.backup.archive;

import java.io.IOException;

/// A destination has several timelines that a request may mean. The message lists them, and tells
/// the user how to choose.
public final class UncertainTimelineException extends IOException {

  private static final long serialVersionUID = 1;

  UncertainTimelineException(String message) {
    super(message);
  }
}
