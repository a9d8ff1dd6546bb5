package sampo.client.requests;

import java.util.concurrent.CompletionStage;

/// One run of a watch, which does nothing until its consumer asks for the next update.
public interface Updates<T> {

  /// The next update. The consumer asks for one at a time, and for none after a failure.
  CompletionStage<T> next();

  /// Ends the run. An update that is awaited may never come.
  void close();
}
