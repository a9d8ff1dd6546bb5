package sampo.pekko.node;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid$;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/// Pekko's check that a joining node has the cluster's `active-strategy`, by the copy of that
/// setting in `sampo-cluster.conf`. Nodes without the copy pass, so those of 0.6.0 can be replaced
/// one by one.
public final class SameStrategy extends JoinConfigCompatChecker {

  private static final String COPY =
      "pekko.cluster.configuration-compatibility-check.sampo.active-strategy";

  /// Called by Pekko through reflection.
  public SameStrategy() {}

  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(List.of(COPY)).toList();
  }

  @Override
  public ConfigValidation check(Config theirs, Config own) {
    return theirs.hasPath(COPY) && own.hasPath(COPY)
        ? JoinConfigCompatChecker.fullMatch(requiredKeys(), theirs, own)
        : Valid$.MODULE$;
  }
}
