package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Bytes;
import process.fixture.KubernetesApi;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;

/// Members as Kubernetes runs them: all have the flags of one pod template, each has an address of
/// its own, and a folder that outlives the pod. This class finds members that fail to join or leave
/// with the flags of the pod template.
@Tag("process")
@Tag("slow")
final class StatefulSetTest {

  private static final int FIRST_PODS = 3;

  private final int peerPort = Ports.free();
  private final List<Member> pods = new ArrayList<>();

  @TempDir(cleanup = org.junit.jupiter.api.io.CleanupMode.NEVER)
  private Path folder;

  private KubernetesApi kubernetes;

  @BeforeEach
  void startKubernetes() throws IOException {
    kubernetes = new KubernetesApi(folder.resolve("account"));
    Files.createFile(names());
  }

  @AfterEach
  void stop() {
    pods.forEach(Member::close);
    kubernetes.close();
  }

  /// The file in which the JVMs of the pods look up names, instead of the DNS.
  private Path names() {
    return folder.resolve("names");
  }

  private static String address(int ordinal) {
    return "127.0.0." + (10 + ordinal);
  }

  private String url(int ordinal) {
    return "http://sampo-%d.peers:%d".formatted(ordinal, peerPort);
  }

  /// Kubernetes publishes the name of a pod when it has an address, so some seconds after its
  /// start.
  private void publish(int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      Files.writeString(
          names(), address(i) + " sampo-" + i + ".peers\n", StandardOpenOption.APPEND);
    }
  }

  private Member pod(int ordinal) {
    return pod(ordinal, FIRST_PODS);
  }

  /// @param initial the number of pods that `--initial-cluster` names
  private Member pod(int ordinal, int initial, String... more) {
    String name = "sampo-" + ordinal;
    String first =
        String.join(
            ",", IntStream.range(0, initial).mapToObj(i -> "sampo-" + i + "=" + url(i)).toList());
    var flags =
        new MemberFlags(name, folder.resolve(name), Ports.free(), peerPort, first, List.of())
            .with(
                "--listen-peer-urls=http://" + address(ordinal) + ":" + peerPort,
                "--initial-advertise-peer-urls=" + url(ordinal),
                "--initial-cluster-state=auto",
                "--leave-on-scale-in",
                "-Djdk.net.hosts.file=" + names(),
                "-Dsampo.kubernetes.service-account=" + kubernetes.account())
            .with(more);
    var member = new Member(Program.SAMPO, flags, folder.resolve(name + pods.size() + ".log"));
    pods.add(member);
    start(member);
    return member;
  }

  private void start(Member member) {
    member.start(
        Stream.concat(
                Stream.of("env"),
                kubernetes.environment().entrySet().stream()
                    .map(each -> each.getKey() + "=" + each.getValue()))
            .toArray(String[]::new));
  }

  private static void awaitVote(Member member) {
    Awaitility.await(member.name() + " votes")
        .ignoreExceptions()
        .until(() -> member.status().getLeader() != 0 && !member.status().getIsLearner());
  }

  private static List<String> members(Member by) {
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return by.cluster().memberList(request).getMembersList().stream()
        .map(one -> one.getName())
        .sorted()
        .toList();
  }

  @Test
  void aStatefulSetScalesOutAndInWithNothingButItsTemplate() throws IOException {
    kubernetes.scaleTo(3);
    var first = pod(0);
    var second = pod(1);
    var third = pod(2);
    publish(0, 3);
    first.awaitServing();
    var _ = first.kv(Member.TIMEOUT).put(PutRequest.newBuilder().setKey(Bytes.of("k")).build());

    kubernetes.scaleTo(5);
    var fourth = pod(3);
    var fifth = pod(4);
    publish(3, 5);
    awaitVote(fourth);
    awaitVote(fifth);
    assertThat(members(first))
        .containsExactly("sampo-0", "sampo-1", "sampo-2", "sampo-3", "sampo-4");

    kubernetes.scaleTo(3);
    fourth.terminate();
    fifth.terminate();
    for (Member pod : List.of(fourth, fifth)) {
      assertThat(pod.awaitExit()).isZero();
      assertThat(pod.log()).anyMatch(line -> line.contains("has left the cluster"));
    }
    assertThat(members(first)).containsExactly("sampo-0", "sampo-1", "sampo-2");

    // A pod that only restarts stays a member, and the next one finds the folder of the last.
    third.terminate();
    assertThat(third.awaitExit()).isZero();
    assertThat(members(second)).containsExactly("sampo-0", "sampo-1", "sampo-2");
    start(third);
    kubernetes.scaleTo(4);
    start(fourth);
    awaitVote(fourth);
    awaitVote(third);
    assertThat(
            fourth
                .kv(Member.TIMEOUT)
                .range(RangeRequest.newBuilder().setKey(Bytes.of("k")).build())
                .getCount())
        .isOne();
  }

  private static void awaitLine(Member member, String text) {
    Awaitility.await(member.name() + " logs " + text)
        .until(() -> member.log().stream().anyMatch(line -> line.contains(text)));
  }

  private static RangeResponse read(Member member, String key) {
    return member.kv(Member.TIMEOUT).range(RangeRequest.newBuilder().setKey(Bytes.of(key)).build());
  }

  private Path backupOfALostCluster() throws IOException {
    var lost = pod(0, 1);
    lost.awaitServing();
    var _ = lost.kv(Member.TIMEOUT).put(PutRequest.newBuilder().setKey(Bytes.of("before")).build());
    Path file = folder.resolve("backup.db");
    var save = new ArrayList<>(Program.client());
    save.addAll(List.of("snapshot", "save", file.toString(), "--dial-timeout=30s"));
    save.add("--endpoints=127.0.0.1:" + lost.flags().clientPort());
    assertThat(Processes.run(Map.of(), "", save).exitCode()).isZero();
    lost.kill();
    Files.move(lost.flags().dataDir(), folder.resolve("lost-cluster"));
    return file;
  }

  /// `sampo.cli.server.RecoveryTest` has this rule without Kubernetes.
  @Test
  @Tag("long")
  void podsWithoutDataBootstrapNoClusterWhileAnotherPodIsSilent() throws IOException {
    String waits = "bootstraps no cluster while";
    publish(0, 3);
    kubernetes.scaleTo(1);
    String backup = "--initial-snapshot=" + backupOfALostCluster();
    var first = pod(0, 1, backup);
    first.awaitServing();
    assertThat(read(first, "before").getCount()).isOne();
    var _ = first.kv(Member.TIMEOUT).put(PutRequest.newBuilder().setKey(Bytes.of("after")).build());
    long cluster = read(first, "after").getHeader().getClusterId();

    // The new pods are a majority of the initial members that their flags name.
    first.kill();
    kubernetes.scaleTo(3);
    var others = List.of(pod(1), pod(2));
    others.forEach(pod -> awaitLine(pod, waits));
    start(first);
    others.forEach(StatefulSetTest::awaitVote);

    // The flags of the first pod name nobody else, and a backup that is outdated by now.
    first.kill();
    others.forEach(Member::kill);
    Files.move(first.flags().dataDir(), folder.resolve("lost-volume"));
    var empty = pod(0, 1, backup);
    awaitLine(empty, waits);
    others.forEach(this::start);
    for (Member pod : List.of(others.getFirst(), others.getLast(), empty)) {
      pod.awaitServing();
      assertThat(read(pod, "after").getHeader().getClusterId()).isEqualTo(cluster);
      assertThat(read(pod, "after").getCount()).isOne();
    }
  }
}
