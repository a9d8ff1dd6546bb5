package actors;

import actors.peers.Handshake;
import actors.peers.RemovedFromCluster;
import actors.peers.SecondCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.typed.DeathPactException;
import org.jspecify.annotations.Nullable;
import sampo.raft.journal.JournalDamaged;
import sampo.raft.journal.LostData;
import sampo.storage.IoFailure;

/// The message for the operator when the journal has stopped.
public final class JournalFailure {

  /// The name of the journal among the parts of a member.
  static final String JOURNAL = "the journal";

  private JournalFailure() {}

  /// The reason in one line: the message of a [JournalDamaged], [LostData],
  /// [Handshake.RefusedByPeers], [SecondCluster] or [RemovedFromCluster] among the causes, or else
  /// what the root cause says about the files.
  public static String explain(Throwable failure) {
    List<Throwable> causes = causes(failure);
    for (Throwable cause : causes) {
      if (cause instanceof JournalDamaged
          || cause instanceof LostData
          || cause instanceof Handshake.RefusedByPeers
          || cause instanceof SecondCluster
          || cause instanceof RemovedFromCluster) {
        return String.valueOf(cause.getMessage());
      }
    }
    Throwable root = causes.getLast();
    String part = part(causes);
    IoFailure trouble = part.equals(JOURNAL) ? IoFailure.of(root) : IoFailure.OTHER;
    return switch (trouble) {
      case DAMAGED -> String.valueOf(new JournalDamaged(IoFailure.text(root)).getMessage());
      case OTHER ->
          part + " failed: " + root.getClass().getSimpleName() + ": " + IoFailure.text(root);
      case NO_SPACE,
          READ_ONLY,
          NOT_PERMITTED,
          TOO_MANY_FILES,
          DISK_FAILED,
          IN_USE,
          NOT_A_FOLDER,
          REPLACED ->
          IoFailure.explain(part, root);
    };
  }

  /// Whether this member no longer has a log that it can go on with, but may begin a new one as
  /// after the loss of its disk: the journal is damaged, or lacks entries that were acknowledged.
  public static boolean isLossOfLog(Throwable failure) {
    List<Throwable> causes = causes(failure);
    return causes.stream()
            .anyMatch(cause -> cause instanceof JournalDamaged || cause instanceof LostData)
        || (part(causes).equals(JOURNAL) && IoFailure.of(causes.getLast()) == IoFailure.DAMAGED);
  }

  private static String part(List<Throwable> causes) {
    return causes.stream()
        .filter(FailTogether.PartFailure.class::isInstance)
        .map(cause -> ((FailTogether.PartFailure) cause).part())
        .findFirst()
        .orElse(JOURNAL);
  }

  private static List<Throwable> causes(Throwable failure) {
    var causes = new ArrayList<Throwable>();
    for (Throwable t = failure; t != null && !causes.contains(t); t = next(t)) {
      causes.add(t);
    }
    return Collections.unmodifiableList(causes);
  }

  /// The cause of an exception. That of a plugin which has ended is known to the plugin only.
  private static @Nullable Throwable next(Throwable failure) {
    return failure instanceof DeathPactException pact
        ? JournalPlugin.failureOf(pact.getRef())
        : failure.getCause();
  }
}
