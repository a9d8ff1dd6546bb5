package attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Bytes;
import process.fixture.FailingCalls;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Program;
import sampo.SampoNode;
import sampo.cli.Commands;
import sampo.config.flags.Flags;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// A store moves to members whose heaps are too small for its index. All commands on the way say
/// how much memory it needs, and the operator can get out by deleting keys. This class finds a
/// member that runs out of a real heap while it builds its index.
@Tag("process")
@Tag("slow")
final class OversizedIndexTest {

  /// Their index takes 39 MiB. A heap of 100 MiB rejects writes at 12 MiB, and holds 42 MiB.
  private static final int KEYS = 100_000;

  private static final String PADDING = "x".repeat(370);
  private static final int TXN_PUTS = 2_500;
  private static final String NEED = "(?s).*needs a heap of 2\\d\\d MiB.*SAMPO_HEAP=2\\d\\dm.*";

  @TempDir private Path directory;

  private final List<Member> members = new ArrayList<>();

  @AfterEach
  void close() {
    members.forEach(Member::close);
  }

  private MemberFlags flags(String name) {
    return MemberFlags.alone(directory, name);
  }

  private Member start(MemberFlags flags) {
    var member = new Member(Program.SAMPO, flags, directory.resolve(members.size() + ".log"));
    members.add(member);
    member.start();
    return member;
  }

  private static ByteString key(int number) {
    return Bytes.of(String.format(Locale.ROOT, "%06d%s", number, PADDING));
  }

  private static void fill(SampoNode member) {
    for (int from = 0; from < KEYS; from += TXN_PUTS) {
      var txn = TxnRequest.newBuilder();
      for (int i = from; i < from + TXN_PUTS; i++) {
        txn.addSuccess(
            RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key(i))));
      }
      var _ = member.kv().txn(txn.build()).join();
    }
  }

  /// Runs a command in a process that `ops/sampo` has started where a member gets 100 MiB.
  private static String run(String... words) throws IOException {
    var command = new ArrayList<>(Program.client());
    command.add(1, "-Dsampo.member-heap=100m");
    command.addAll(List.of(words));
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void theMemberServesReadsAndDeletionsAndSaysWhatItNeeds() throws Exception {
    String backup = directory.resolve("backup").toString();
    var large = flags("source").with("--max-txn-ops=" + TXN_PUTS);
    try (var source = SampoNode.start(Flags.parse(large.words().toArray(String[]::new)))) {
      fill(source);
      Commands.run("snapshot", "save", "--endpoints=" + large.clientUrl(), backup);
      importWarns(large.clientUrl());
    }

    // A restore that takes long shows its progress first.
    assertThat(run("snapshot", "restore", "--data-dir=" + directory.resolve("small"), backup))
        .matches("(step .*\n)*(?s)warning: " + NEED + "restored revision.*");

    var flags = flags("small").with("-Dsampo.store.quota-alarm-hold=0s");
    var tooSmall = start(flags.with("-Xmx88m", "-Dsampo.memory=340"));
    assertThat(tooSmall.awaitExit()).isEqualTo(1);
    assertThat(String.join("\n", tooSmall.log())).matches(NEED).doesNotContain("OutOfMemory");

    // As ops/sampo starts it, where the memory allows a heap of 100 MiB.
    var small = start(flags.with("-Xmx88m", "-Dsampo.automatic-heap=true", "-Dsampo.memory=340"));
    small.awaitServing();
    assertThat(String.join("\n", small.log())).contains("starts again with 100 MiB");
    var all = RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS)).setLimit(500);
    assertThat(small.kv(Member.TIMEOUT).range(all.build()).getCount()).isEqualTo(KEYS);
    assertThatThrownBy(() -> FailingCalls.put(small.channel(), "more"))
        .hasMessageContaining("database space exceeded");
    assertThat(String.join("\n", small.log())).matches(NEED);
    assertThat(Commands.output(small.endpoint(), List.of("doctor")).out()).matches(NEED);
    deleteUntilWritesSucceed(small);
  }

  private void importWarns(String source) {
    var target = start(flags("target").with("-Dsampo.store.index-memory=1MiB"));
    target.awaitServing();
    assertThatThrownBy(() ->
            Commands.run(
                "import", "--once", "--from=" + source, "--endpoints=" + target.endpoint()))
        .hasMessageMatching(
            "(?s).*warning: " + NEED + "when its index has 1 MiB.*space exceeded.*");
    target.kill();
  }

  private static void deleteUntilWritesSucceed(Member member) {
    assertThatThrownBy(() -> deleteAndCompact(member, KEYS))
        .hasMessageContaining(EtcdError.DELETES_TOO_MUCH.text());
    deleteAndCompact(member, KEYS / 10);
    deleteAndCompact(member, KEYS / 2);
    deleteAndCompact(member, KEYS);
    Awaitility.await("the alarm ends automatically")
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(() -> FailingCalls.put(member.channel(), "after").hasHeader());
  }

  /// A compaction keeps the deletions of its own revision, so another one follows them.
  private static void deleteAndCompact(Member member, int end) {
    var kv = member.kv(Member.TIMEOUT);
    var _ =
        kv.deleteRange(
            DeleteRangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(end - 1)).build());
    var last = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key(end - 1)).build());
    var compaction = CompactionRequest.newBuilder().setRevision(last.getHeader().getRevision());
    var _ = kv.compact(compaction.setPhysical(true).build());
  }
}
