package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The tests of `undo` and `history` that Sampo and etcd both pass.
abstract class UndoScenarios {

  abstract UndoCluster cluster();

  /// A cluster of the same kind with other ids.
  abstract UndoCluster other();

  /// The command fails with this text, and writes nothing.
  void assertRejected(String line, String why) throws Exception {
    long before = cluster().revision();
    var ran = cluster().run(line + " --yes");
    assertThat(ran.exit()).as("%s", ran).isNotZero();
    assertThat(ran.err()).contains(why);
    assertThat(cluster().revision()).isEqualTo(before);
  }

  private String grant() throws Exception {
    return cluster().json("lease grant 600").get("ID").getAsString();
  }

  private static String hex(String id) {
    return Long.toHexString(Long.parseLong(id));
  }

  @Test
  void deletedKeysReturnAndLaterWritesStay() throws Exception {
    var c = cluster();
    String live = grant();
    String ended = grant();
    c.ok(
        "put a/1 old",
        "put a/2 old",
        "put a/3 old --lease=" + hex(live),
        "put a/4 old --lease=" + hex(ended));
    long revision = c.revision();
    c.ok("del --prefix a/", "put a/2 new", "put a/5 new", "lease revoke " + hex(ended));
    long before = c.revision();
    assertThat(c.ok("undo a/ --yes --to " + revision))
        .containsSubsequence(
            "revision " + revision,
            "Restore 2 keys",
            "\"a/1\"",
            "1 key with a lease",
            "\"a/3\"",
            "Keep 1 key, changed",
            "\"a/2\"",
            "Keep 1 key, created",
            "\"a/5\"",
            "lease has ended",
            "\"a/4\"",
            "--to " + before + " --revert-changed --remove-newer",
            "Restored 2, reverted 0 and removed 0");
    assertThat(c.get("--prefix a/"))
        .isEqualTo(Map.of("a/1", "old", "a/2", "new", "a/3", "old@" + live, "a/5", "new"));
    assertThat(c.ok("undo a/ --to " + revision))
        .contains("Nothing to write")
        .doesNotContain("No key");
    assertThat(c.ok("undo a/ --to " + c.revision())).doesNotContain("No key");
    assertThat(c.ok("undo mistyped/ --to " + revision)).contains("No key had this prefix then");
    assertThat(c.ok("undo a/ --exact --to " + revision)).contains("This key did not exist then");
    c.ok("undo a/ --yes --revert-changed --remove-newer --to " + revision);
    assertThat(c.get("--prefix a/"))
        .isEqualTo(Map.of("a/1", "old", "a/2", "old", "a/3", "old@" + live));
    c.ok("undo a/ --yes --revert-changed --remove-newer --to " + before);
    assertThat(c.get("--prefix a/")).isEqualTo(Map.of("a/2", "new", "a/5", "new"));
  }

  @Test
  void oneDeletionIsTakenBackWithoutWhatWasDeletedSince() throws Exception {
    var c = cluster();
    String lease = hex(grant());
    String lock = "h/lock/" + lease;
    c.ok("put h/o/1 old", "put h/o/2 old", "put h/o/3 old", "put h/queued old");
    c.ok("put %s held --lease=%s".formatted(lock, lease), "del --prefix h/o/");
    long deletion = c.revision();
    c.ok("del h/queued", "del " + lock, "put h/o/2 new", "put h/o/3 new", "del h/o/3");
    assertThat(c.ok("undo h/ --yes --values --revision " + deletion))
        .containsSubsequence(
            "Restore 1 key",
            "\"h/o/1\" then \"old\"\n",
            "\"h/o/2\" then \"old\" now \"new\"\n",
            "Keep 1 key deleted",
            "\"h/o/3\"");
    assertThat(c.get("--prefix h/")).isEqualTo(Map.of("h/o/1", "old", "h/o/2", "new"));
    assertThat(c.ok("undo other/ --revision " + deletion)).contains("has written none");
    assertThat(c.ok("undo h/ --yes --to " + deletion)).contains("Skip 1 key of locks", lock);
    assertThat(c.get("--prefix h/")).containsKey("h/queued").doesNotContainKey(lock);
    c.ok("undo h/ --yes --include-locks --to " + deletion);
    assertThat(c.get(lock)).hasSize(1);
    assertRejected("undo h/ --revision 14:01", "is not a revision");
    assertRejected("undo h/ --revision 2-999999", "in the future");
    assertRejected("undo h/ --revision 2 --to 1", "excludes");
    c.compact();
    assertRejected("undo h/ --revision " + deletion, "give --to " + (deletion - 1));
  }

  /// While the user reads the preview, its source is compacted and a key is written.
  @Test
  void onlyWhatWasShownAndConfirmedIsWritten() throws Exception {
    var c = cluster();
    c.ok("put b/1 old", "put b/2 old");
    String undo = "undo b/ --to " + c.revision();
    c.ok("del --prefix b/", undo + " --dry-run --yes");
    var console = System.in;
    try {
      for (String reply : new String[] {"", "n\n", "yesterday\n"}) {
        System.setIn(new ByteArrayInputStream(reply.getBytes(StandardCharsets.UTF_8)));
        assertThat(c.run(undo).err()).contains("Write 2 keys? [y/N]", "nothing was written");
      }
      assertThat(c.get("--prefix b/")).isEmpty();
      System.setIn(
          yesAfter(() -> {
            c.ok("put b/2 new");
            c.compact();
          }));
      assertThat(c.ok(undo))
          .containsSubsequence("written after the preview", "\"b/2\"", "Restored 1,");
    } finally {
      System.setIn(console);
    }
    assertThat(c.get("--prefix b/")).isEqualTo(Map.of("b/1", "old", "b/2", "new"));
  }

  private static ByteArrayInputStream yesAfter(RunInJvm.Action action) {
    return new ByteArrayInputStream("y\n".getBytes(StandardCharsets.UTF_8)) {
      private boolean hasRun;

      @Override
      public synchronized int read(byte[] into, int offset, int length) {
        if (!hasRun) {
          hasRun = true;
          assertThatCode(action::run).doesNotThrowAnyException();
        }
        return super.read(into, offset, length);
      }
    };
  }

  @Test
  void backupFileHasWhatIsCompacted() throws Exception {
    var c = cluster();
    var file = c.directory.resolve("c.db");
    c.ok("put c/1 first");
    long first = c.revision();
    c.ok(
        "put c/1 second",
        "put c/2 second",
        "snapshot save " + file,
        "del --prefix c/",
        "put c/2 new");
    c.compact();
    assertRejected("undo c/ --to " + first, "history begins with revision " + c.revision());
    assertRejected("undo c/ --from " + file + " --to " + (first + 3), "newer than the backup");
    assertThat(c.get("--prefix c/ --from " + file + " --at " + first))
        .isEqualTo(Map.of("c/1", "first"));
    assertThat(c.ok("get --prefix c/ --count-only --from " + file)).isEqualTo("2\n");
    assertThat(c.get("--prefix c/ --limit 1 --from " + file)).isEqualTo(Map.of("c/1", "second"));

    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    assertRejected("undo c/ --from " + Files.write(c.directory.resolve("bad.db"), bytes), "bad.db");
    assertRejected("undo c/ --from " + c.directory.resolve("none.db"), "none.db");
    assertRejected("undo c/ --from " + c.directory, "no scheduled backups");
    c.ok("undo c/ --yes --from " + file);
    assertThat(c.get("--prefix c/")).isEqualTo(Map.of("c/1", "second", "c/2", "new"));
  }

  @Test
  void backupOfAnotherClusterNeedsItsFlag() throws Exception {
    var file = cluster().directory.resolve("other.db");
    other().ok("put d/1 foreign", "snapshot save " + file);
    assertRejected("undo d/ --from " + file, "another cluster");
    cluster().ok("undo d/ --yes --other-cluster --from " + file);
    assertThat(cluster().get("d/1")).containsValue("foreign");
  }

  @Test
  void historyEndsAlsoIfTheLastRevisionIsOfOtherKeys() throws Exception {
    var c = cluster();
    c.ok("put e/1 x", "put e/2 x", "del --prefix e/", "put other x");
    long deletion = c.revision() - 1;
    assertThat(c.ok("history e/")).containsPattern(" " + deletion + " +0 +2 +- +\"e/1\"\n$");
    assertThat(c.ok("history e/ --until " + (deletion - 1))).doesNotContain(" " + deletion + " ");
    assertThat(c.json("history e/ --since " + deletion).get("deleted").getAsInt()).isEqualTo(2);
    String nothing = "history nothing/ --since " + deletion;
    assertThat(c.run(nothing).err()).contains("No changes.");
    c.compact();
    assertThat(c.run(nothing).err())
        .contains("are compacted", "No changes after revision " + (deletion + 1))
        .doesNotContain("No changes.");
    assertThat(c.run(nothing + " --until " + deletion).err())
        .contains("are compacted")
        .doesNotContain("No changes");
  }

  @Test
  void futureAndMalformedMomentsAreRejected() throws Exception {
    assertRejected("undo f/ --to 999999", "in the future");
    assertRejected("undo f/ --to 2999-01-01T00:00:00Z", "in the future");
    assertRejected("undo f/ --to 10x", "is not a time");
    assertRejected("undo f/", "--to is needed");
    assertRejected("undo f/ --to 1 --other-cluster", "--from must name");
  }
}
