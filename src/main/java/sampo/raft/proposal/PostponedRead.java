package sampo.raft.proposal;

import java.util.function.Consumer;

/// Raised by a read that is too large for its thread, and continues elsewhere.
public final class PostponedRead extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient Consumer<DeferredRead<?>> resume;

  /// @param resume takes over the read, and completes it later
  public PostponedRead(Consumer<DeferredRead<?>> resume) {
    super("postponed", null, false, false);
    this.resume = resume;
  }

  void resume(DeferredRead<?> read) {
    resume.accept(read);
  }
}
