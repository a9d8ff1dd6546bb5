package application;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.persistence.CapabilityFlag;
import org.apache.pekko.persistence.japi.journal.JavaJournalSpec;
import org.apache.pekko.persistence.japi.snapshot.JavaSnapshotStoreSpec;
import org.scalatest.Args;
import org.scalatest.Reporter;
import org.scalatest.Suite;
import org.scalatest.events.TestFailed;
import org.scalatest.events.TestSucceeded;
import sampo.pekko.journal.SampoJournal;
import sampo.pekko.journal.SampoSnapshotStore;
import scala.Option;

/// Runs `JournalSpec` and `SnapshotStoreSpec` with all optional capabilities, over remoting and
/// over gRPC.
///
/// The arguments are a name, the address of a member, and its URL for clients.
public final class Application {

  /// The number of tests in Pekko 1.7.
  private static final int JOURNAL_TESTS = 17;

  private static final int SNAPSHOT_TESTS = 13;

  private Application() {}

  private static final class Journal extends JavaJournalSpec {
    Journal(Config config) {
      super(config);
    }

    @Override
    public CapabilityFlag supportsMetadata() {
      return CapabilityFlag.on();
    }
  }

  private static final class Snapshots extends JavaSnapshotStoreSpec {
    Snapshots(Config config) {
      super(config);
    }

    @Override
    public CapabilityFlag supportsMetadata() {
      return CapabilityFlag.on();
    }

    @Override
    public int snapshotByteSizeLimit() {
      return 5_000_000;
    }
  }

  public static void main(String[] arguments) {
    for (var members : List.of(Map.of("contact-points", 1), Map.of("endpoints", 2))) {
      members.forEach((setting, argument) -> {
        var config = config("sampo.client." + setting, arguments[argument]);
        run(new Journal(config), JOURNAL_TESTS);
        run(new Snapshots(config), SNAPSHOT_TESTS);
      });
    }
    System.out.println("ok: " + arguments[0] + " Java " + Runtime.version().feature());
  }

  /// The specifications always use the same ids, so each run has its own prefixes.
  private static Config config(String setting, String member) {
    var run = "tck/" + UUID.randomUUID();
    return ConfigFactory.parseMap(
            Map.of(
                setting,
                List.of(member),
                "pekko.persistence.journal.plugin",
                SampoJournal.IDENTIFIER,
                "pekko.persistence.snapshot-store.plugin",
                SampoSnapshotStore.IDENTIFIER,
                SampoJournal.IDENTIFIER + ".prefix",
                run + "/journal/",
                SampoSnapshotStore.IDENTIFIER + ".prefix",
                run + "/snapshots/",
                "pekko.remote.artery.canonical.hostname",
                "127.0.0.1",
                "pekko.test.single-expect-default",
                "60 s"))
        .withFallback(ConfigFactory.load());
  }

  private static void run(Suite suite, int tests) {
    var passed = new AtomicInteger();
    Reporter reporter =
        event -> {
          if (event instanceof TestFailed failed) {
            System.out.println(failed.testName() + ": " + failed.message());
          } else if (event instanceof TestSucceeded) {
            passed.incrementAndGet();
          }
        };
    var args =
        new Args(
            reporter,
            Args.apply$default$2(),
            Args.apply$default$3(),
            Args.apply$default$4(),
            Option.empty(),
            Args.apply$default$6(),
            Args.apply$default$7(),
            false,
            Option.empty(),
            Option.empty());
    if (!suite.run(Option.empty(), args).succeeds() || passed.get() != tests) {
      throw new IllegalStateException(
          "%s has passed %s tests of %d".formatted(suite.suiteName(), passed, tests));
    }
  }
}
