package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Etcdctl;
import process.fixture.Member;
import process.fixture.Ports;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.SampoNode;
import sampo.backup.bolt.Samples;
import sampo.config.InvalidSettings;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;

/// Members start with the directories that run books restore, and never with an unfinished one. In
/// the flags of these tests, `A` and `B` stand for the peer URLs of the members `a` and `b`.
///
/// This class finds a restored directory that a member rejects with its usual flags, or accepts
/// although it is unfinished.
@Tag("process")
@Tag("slow")
final class RestoredMemberTest {

  private static final String ETCDUTL = System.getProperty("process.newest-etcdutl", "");
  private static final String ALONE = "--initial-advertise-peer-urls=A --initial-cluster=a=A";
  private static final String BOTH = "--initial-cluster=a=A,b=B";

  enum Tool {
    SAMPO,
    ETCD
  }

  private final Map<String, String> urls = Map.of("A", freeUrl(), "B", freeUrl());

  @TempDir private Path directory;
  private Path backup;

  private static String freeUrl() {
    return "http://127.0.0.1:" + Ports.free();
  }

  @BeforeEach
  void unpack() throws IOException {
    backup = Samples.etcd("3.4.db", directory);
  }

  private List<String> words(String data, String flags) {
    var words = new ArrayList<>(List.of("--data-dir=" + directory.resolve(data)));
    for (String flag : flags.split(" ", -1)) {
      if (!flag.isEmpty()) {
        words.add(flag.replace("A", urls.get("A")).replace("B", urls.get("B")));
      }
    }
    return words;
  }

  private void restore(Tool tool, String data, String flags) {
    var words = words(data, flags);
    words.addAll(0, List.of("snapshot", "restore", backup.toString()));
    switch (tool) {
      case SAMPO -> {
        var ran = SnapshotCommandTest.run(words.toArray(String[]::new));
        assertThat(ran.exit()).as(ran.err()).isZero();
      }
      case ETCD -> {
        if (ETCDUTL.isEmpty()) {
          Etcdctl.assumeInstalled();
        }
        words.addFirst(ETCDUTL.isEmpty() ? Program.restorerOfEtcd() : ETCDUTL);
        var ran = Processes.run(Map.of(), "", words);
        assertThat(ran.exitCode()).as("%s", ran).isZero();
      }
    }
  }

  private SampoNode start(String data, String name, String flags) throws InterruptedException {
    var words = words(data, flags);
    String client = freeUrl();
    words.add("--name=" + name);
    words.add("--listen-peer-urls=" + urls.get(name.equals("a") ? "A" : "B"));
    words.add("--listen-client-urls=" + client);
    words.add("--advertise-client-urls=" + client);
    return SampoNode.start(Flags.parse(words.toArray(String[]::new)));
  }

  /// Returns the id of the cluster of a member that serves the keys of the backup.
  private static long serves(SampoNode member) throws Exception {
    long seconds = Member.TIMEOUT.toSeconds();
    member.whenReady().toCompletableFuture().get(seconds, TimeUnit.SECONDS);
    var zero = ByteString.copyFrom(new byte[1]);
    var all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build();
    RangeResponse found =
        Awaitility.await()
            .ignoreExceptions()
            .until(() -> member.kv().range(all).get(), RangeResponse::hasHeader);
    assertThat(found.getCount()).isEqualTo(5);
    return found.getHeader().getClusterId();
  }

  private void isRejected(String data, String name, String flags, String message) {
    assertThatThrownBy(() -> start(data, name, flags).close())
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(message);
  }

  /// The first flags are those of the restore, the second ones those of each startup.
  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "ETCD # '' # " + ALONE,
        "SAMPO # --name=a --initial-cluster-token=once " + ALONE + " # " + ALONE,
        "SAMPO # --name=b --initial-advertise-peer-urls=B --initial-cluster=b=B # " + ALONE,
        "ETCD # --name=a " + ALONE + " # --initial-advertise-peer-urls=A " + BOTH,
        "SAMPO # --name=a "
            + ALONE
            + " # --initial-advertise-peer-urls=A --initial-cluster-state=existing "
            + BOTH
      })
  void aSingleMemberStartsWithItsUsualFlags(Tool tool, String restored, String usual)
      throws Exception {
    restore(tool, "a", restored);
    long cluster;
    try (var member = start("a", "a", usual)) {
      cluster = serves(member);
    }
    try (var member = start("a", "a", usual)) {
      assertThat(serves(member)).isEqualTo(cluster);
    }
    isRejected("a", "b", "--initial-advertise-peer-urls=B " + BOTH, "belongs to member");
  }

  /// As in etcd's guide to recovery, `b` starts without any `--initial-` flag.
  @ParameterizedTest
  @EnumSource
  void theMembersOfTheRestoreFormTheCluster(Tool tool) throws Exception {
    String flags = BOTH + " --initial-cluster-token=once";
    restore(tool, "a", "--name=a --initial-advertise-peer-urls=A " + flags);
    restore(tool, "b", "--name=b --initial-advertise-peer-urls=B " + flags);
    String usual = "--initial-advertise-peer-urls=A --initial-cluster=a=A,c=http://127.0.0.1:1";
    start("a", "a", usual).close(); // without a quorum, so the store names no members yet
    isRejected("a", "b", "", "belongs to member");
    for (int startup = 0; startup < 2; startup++) {
      try (var a = start("a", "a", usual);
          var b = start("b", "b", "")) {
        assertThat(serves(a)).isEqualTo(serves(b));
      }
    }
    isRejected("a", "b", "", "belongs to member");
  }

  @Test
  void aDirectoryThatWasRestoredForAnotherMemberIsRejected() throws Exception {
    restore(Tool.SAMPO, "of two", "--name=a " + BOTH);
    restore(Tool.SAMPO, "alone", "--name=a " + ALONE);
    for (String data : List.of("of two", "alone")) {
      isRejected(data, "b", "--initial-advertise-peer-urls=B " + BOTH, "--name=a");
    }
    isRejected("of two", "b", "", "--name=a");
  }

  /// The restore waits for its input, which is its first step that takes time.
  @Test
  void aKilledRestoreIsRejectedUntilItIsRepeated() throws Exception {
    var words = Program.client();
    words.addAll(List.of("snapshot", "restore", "-"));
    words.addAll(words("a", ""));
    Process killed = new ProcessBuilder(words).start();
    Path unfinished = directory.resolve("a/member.restoring");
    try {
      Awaitility.await().until(() -> Files.exists(unfinished) || !killed.isAlive());
      isRejected("a", "a", ALONE, "sampo snapshot restore");
    } finally {
      killed.destroyForcibly().waitFor();
    }
    isRejected("a", "a", ALONE, "sampo snapshot restore");

    // The files of the last step before the directory gets its name.
    restore(Tool.SAMPO, "whole", "");
    Files.deleteIfExists(unfinished.resolve("lock"));
    Files.delete(unfinished);
    Files.move(directory.resolve("whole/member"), unfinished);
    Files.createDirectory(directory.resolve("a/member"));
    isRejected("a", "a", ALONE, "sampo snapshot restore");

    String data = words("a", "").getFirst();
    assertThat(SnapshotCommandTest.run("snapshot", "restore", backup + ".no", data).exit()).isOne();
    isRejected("a", "a", ALONE, "sampo snapshot restore");

    restore(Tool.SAMPO, "a", "");
    try (var member = start("a", "a", ALONE)) {
      serves(member);
    }
  }
}
