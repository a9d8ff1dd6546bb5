package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.cli.Commands;
import sampo.config.InvalidSettings;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Nodes;
import sampo.node.MemberStartup;

/// Data that the last release has stored opens whole. [KeepRelease] has written it. [OlderDataTest]
/// runs these tests for the other releases.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
sealed class ReleasedDataTest permits OlderDataTest {

  @TempDir private Path folder;
  private final List<SampoNode> nodes = new ArrayList<>();

  List<Archive> releases() throws IOException {
    return List.of(Archive.all().getLast());
  }

  private Stream<Archive> since(int release) throws IOException {
    return releases().stream().filter(Archive.since(release)::contains);
  }

  Stream<Archive> releasesWithStates() throws IOException {
    return since(3);
  }

  /// The archive with two timelines is not encrypted, so the gate opens both kinds.
  Stream<Arguments> continuousArchives() throws IOException {
    return since(3).map(each -> arguments(each, "encrypted-archive"));
  }

  Stream<Archive> releasesWithTimelines() throws IOException {
    return since(4);
  }

  Stream<Arguments> archivesWithTwoTimelines() throws IOException {
    return releasesWithTimelines().map(each -> arguments(each, KeptHistory.TIMELINES));
  }

  Stream<Archive> releasesFromTheSixthOn() throws IOException {
    return since(6);
  }

  @AfterEach
  void close() {
    nodes.forEach(SampoNode::close);
    nodes.clear();
  }

  private MemberFlags flags(String name) {
    var flags =
        new MemberFlags(name, folder.resolve(name), Ports.free(), Ports.free(), "", List.of());
    return flags.inCluster(name + "=" + flags.peerUrl());
  }

  /// The flags of a member of the archive, which listens at another port than it says. It is the
  /// only voter, so a short election timeout only makes it ready sooner.
  private MemberFlags flags(String name, String peerUrl) {
    return flags(name)
        .inCluster(name + "=" + peerUrl)
        .with("--initial-advertise-peer-urls=" + peerUrl)
        .with("--heartbeat-interval=20", "--election-timeout=100");
  }

  private SampoNode start(MemberFlags flags) throws InterruptedException {
    var node = Nodes.start(flags);
    nodes.add(node);
    node.whenReady().toCompletableFuture().join();
    return node;
  }

  private static <T> T ask(MemberFlags member, Function<ManagedChannel, T> question) {
    var channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", member.clientPort())
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    try {
      return question.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aDataFolderOpensWhole(Archive release) throws Exception {
    var flags = flags("m1", KeepRelease.PEER_URL);
    release.unpack("folder", flags.dataDir());
    assertThat(flags.dataDir().resolve("member/reserve")).doesNotExist();
    var unused = start(flags);
    assertThat(ask(flags, Contents::of)).isEqualTo(release.description("folder"));
  }

  private static List<String> withoutMembers(List<String> lines) {
    return lines.stream().filter(line -> !line.matches("(member|alarm) .*")).toList();
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("releases")
  void theKeysLeasesAndUsersOfADirectoryAreRestored(Archive release) throws Exception {
    Path old = folder.resolve("old");
    release.unpack("folder", old);
    var flags = flags("m1");
    String data = "--data-dir=" + flags.dataDir();
    assertThat(Commands.run("snapshot", "restore", old.toString(), "--bump-revision=0", data))
        .doesNotContain("warning");
    var _ = start(flags);
    assertThat(withoutMembers(ask(flags, Contents::of)))
        .isEqualTo(withoutMembers(release.description("folder")));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theStoreOfAKilledMemberHasEveryAcknowledgedWrite(Archive release) throws Exception {
    release.unpack("killed", folder);
    long last =
        release.description("killed").stream()
            .skip(1)
            .mapToLong(put -> Long.parseLong(put.substring(put.indexOf(' ') + 1)))
            .max()
            .orElseThrow();
    String status = Commands.run("snapshot", "status", folder.toString(), "--write-out=fields");
    long revision = Long.parseLong(status.replaceAll("(?s).*\"Revision\" : (\\d+).*", "$1"));
    assertThat(revision).isGreaterThanOrEqualTo(last);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("releasesFromTheSixthOn")
  void revisionsKeepTheirAges(Archive release) throws Exception {
    release.unpack("ages", folder);
    assertThat(Contents.expiries(folder))
        .hasSizeGreaterThan(2)
        .isEqualTo(release.description("ages"));
  }

  /// The number of written records is in the file `journal-end`.
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("releasesFromTheSixthOn")
  void theLostEndOfAJournalIsNoticed(Archive release) throws Exception {
    var flags = flags("m1", KeepRelease.PEER_URL);
    release.unpack("ages", flags.dataDir());
    try (Stream<Path> files = Files.walk(flags.dataDir().resolve("member/journal"))) {
      for (Path log : files.filter(file -> file.toString().endsWith(".log")).toList()) {
        Files.write(log, new byte[0]);
      }
    }
    assertThatThrownBy(() -> start(flags)).hasStackTraceContaining("were written");
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("releasesFromTheSixthOn")
  void aTimelineStaysGivenUpAndNoOutputAboutBackupsDisappears(Archive release) throws Exception {
    release.unpack(KeptRival.NAME, folder);
    var kept = new KeptRival(folder);
    assertThat(kept.marks()).isNotEmpty().isEqualTo(release.description("rival-marks"));
    var flags = flags("m1", KeepRelease.PEER_URL).with(kept.flag());
    var _ = start(flags);
    assertThat(kept.outputs(flags.endpoint()))
        .containsSubsequence(release.description("rival-outputs"));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theDataOfAKilledMemberNameItsUrl(Archive release) throws Exception {
    release.unpack("killed", folder);
    var flags =
        Flags.parse("--name=m1", "--data-dir=" + folder, "--listen-peer-urls=http://127.0.0.1:1");
    assertThat(MemberStartup.run(flags).initialAdvertisePeerUrls().getFirst())
        .hasToString(release.description("killed").getFirst());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aBackupIsRestoredWhole(Archive release) throws Exception {
    release.unpack("backup", folder);
    var backup = folder.resolve(KeepRelease.BACKUP).toString();
    var flags = flags("m1", KeepRelease.PEER_URL);
    var data = "--data-dir=" + flags.dataDir();
    assertThat(Commands.run("snapshot", "status", backup)).isNotBlank();
    assertThat(Commands.run("snapshot", "restore", backup, "--bump-revision=0", data)).isNotBlank();
    var unused = start(flags);
    var contents =
        ask(
            flags,
            member -> {
              KeepRelease.enableAuth(member);
              return Contents.of(member);
            });
    assertThat(contents).isEqualTo(release.description("backup"));
  }

  private KeptHistory unpackHistory(Archive release, String name) throws IOException {
    release.unpack(name, folder);
    return new KeptHistory(folder);
  }

  private static String run(List<String> words) {
    return Commands.run(words.toArray(String[]::new));
  }

  /// The contents of a member that starts from the archive.
  private List<String> restored(KeptHistory kept, String... to) throws Exception {
    var data = Files.createTempDirectory(folder, "restored");
    var flags = flags("m1", KeepRelease.PEER_URL).with("--data-dir=" + data);
    assertThat(run(kept.restore(data, to))).isNotBlank();
    try (var _ = start(flags)) {
      return ask(flags, Contents::of);
    }
  }

  @ParameterizedTest
  @MethodSource({"continuousArchives", "archivesWithTwoTimelines"})
  void anArchiveIsRestoredWholeAndToATime(Archive release, String name) throws Exception {
    var kept = unpackHistory(release, name);
    assertThat(restored(kept)).isEqualTo(release.description(name));
    assertThat(restored(kept, "--to", "TIME")).isEqualTo(release.description(name + "-at-time"));
  }

  @ParameterizedTest
  @MethodSource({"continuousArchives", "archivesWithTwoTimelines"})
  void revisionsKeepTheirTimesAndUsers(Archive release, String name) throws Exception {
    var kept = unpackHistory(release, name);
    var flags = flags("m1", KeepRelease.PEER_URL);
    var _ = start(flags);
    Outputs.Program program = words -> KeptHistory.run(flags.endpoint(), words);
    assertThat(kept.outputs(program)).containsSubsequence(release.description(name + "-outputs"));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("continuousArchives")
  void anUpgradedMemberContinuesItsArchiveWithoutAGap(Archive release, String name)
      throws Exception {
    var kept = unpackHistory(release, name);
    var flags = flags("m1", KeepRelease.PEER_URL).with(kept.flags());
    var _ = start(flags);
    // A compaction of revisions that the archive lacks makes the member write a segment at once.
    long last = KeptHistory.LAST_REVISION + 2;
    for (String command : List.of("put app/e 1", "put app/e 2", "compaction " + last)) {
      var words = kept.expand(List.of((command + " ROOT").split(" ")));
      assertThat(Commands.output(flags.endpoint(), words).exitCode()).isZero();
    }
    var status = kept.expand(List.of("snapshot", "status", "SAVED"));
    var oneSpan = "restorable: \\S+ \\(revision 1\\) to \\S+ \\(revision %d\\)";
    Awaitility.await()
        .pollInterval(Duration.ofMillis(250))
        .untilAsserted(() -> assertThat(run(status)).containsPattern(oneSpan.formatted(last)));
  }

  @ParameterizedTest
  @MethodSource("releasesWithTimelines")
  void aTimelineThatHasEndedIsRestoredByItsId(Archive release) throws Exception {
    var kept = unpackHistory(release, KeptHistory.TIMELINES);
    assertThat(restored(kept, "--timeline", "PARENT"))
        .isEqualTo(release.description("timelines-parent"));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("releasesWithTimelines")
  void anUpgradedMemberSavesBackupsOnItsTimeline(Archive release) throws Exception {
    var kept = unpackHistory(release, KeptHistory.TIMELINES);
    var status = kept.expand(List.of("snapshot", "status", "SAVED"));
    var before = KeptHistory.timelines(run(status));
    var flags = flags("m1", KeepRelease.PEER_URL).with(kept.flags());
    try (var _ = start(flags)) {
      var now =
          kept.expand(
              List.of(
                  "snapshot",
                  "now",
                  "ROOT",
                  "--endpoints=" + flags.endpoint(),
                  "--dial-timeout=60s",
                  "--command-timeout=60s"));
      assertThat(run(now))
          .contains("Saved revision %d as %s".formatted(KeptHistory.LAST_REVISION, kept.saved()));
    }
    assertThat(KeptHistory.timelines(run(status))).hasSize(2).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("releasesWithStates")
  void durableStatesAreReadAndContinued(Archive release) throws Exception {
    var flags = flags("m1", KeepRelease.PEER_URL);
    release.unpack("states", flags.dataDir());
    var _ = start(flags);
    try (var states = new DurableStates(flags.clientPort())) {
      assertThat(states.describe()).isEqualTo(release.description("states"));
      assertThatThrownBy(() -> states.upsert("Cart|updated", 10, "stale", ""))
          .hasMessageContaining("revision");
      states.upsert("Cart|updated", 11, "next", "");
      states.upsert("Cart|deleted", 3, "again", "");
      assertThat(states.describe())
          .contains(
              "Cart|updated: revision 11, Optional[next]",
              "Cart|deleted: revision 3, Optional[again]");
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aKilledMemberHasEveryAcknowledgedWrite(Archive release) throws Exception {
    var description = release.description("killed");
    var flags = flags("m1", description.getFirst());
    release.unpack("killed", flags.dataDir());
    var kv = start(flags).kv();
    var prefix = ByteString.copyFromUtf8("key-");
    var all = RangeRequest.newBuilder().setKey(prefix).setRangeEnd(ByteString.copyFromUtf8("key."));
    var found = new TreeMap<String, Long>();
    for (var pair : kv.range(all.build()).join().getKvsList()) {
      var key = pair.getKey().toStringUtf8();
      assertThat(pair.getValue().toStringUtf8()).isEqualTo("value of " + key);
      found.put(key, pair.getModRevision());
    }
    assertThat(description).hasSizeGreaterThan(300);
    assertThat(found.entrySet().stream().map(put -> put.getKey() + " " + put.getValue()))
        .containsAll(description.subList(1, description.size()));
    assertThat(found.values()).doesNotHaveDuplicates();
  }

  /// The data of a removed member must not take part in any cluster.
  @ParameterizedTest
  @MethodSource("releases")
  void aRemovedMemberIsRejected(Archive release) throws Exception {
    var removed = flags("m2");
    release.unpack("removed", removed.dataDir());
    assertThatThrownBy(() -> start(removed))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining("removed");
  }

  /// The startup waits for the silent peer in the data, in real time.
  @Tag("slow")
  @ParameterizedTest
  @MethodSource("releases")
  void aRemovedMemberJoinsAnew(Archive release) throws Exception {
    var removed = flags("m2");
    release.unpack("removed", removed.dataDir());
    var other = flags("m1");
    var key = ByteString.copyFromUtf8("key of another cluster");
    var put = PutRequest.newBuilder().setKey(key).build();
    assertThat(start(other).kv().put(put).join().hasHeader()).isTrue();
    var joined =
        start(removed.inCluster("m1=" + other.peerUrl()).with("--initial-cluster-state=auto"));
    var get = RangeRequest.newBuilder().setKey(key).build();
    assertThat(joined.kv().range(get).join().getCount()).isEqualTo(1);
  }
}
