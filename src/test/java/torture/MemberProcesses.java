package torture;

import io.grpc.ClientInterceptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import sampo.etcd.etcdserverpb.StatusResponse;

/// A cluster of real processes.
final class MemberProcesses implements AutoCloseable {

  private final Network network;
  private final Program program;
  private final Path folder;
  private final List<ClientInterceptor> interceptors;
  private final List<MemberProcess> members = new CopyOnWriteArrayList<>();
  private int made;
  private long snapshotsOfRemoved;

  /// @param folder the folder for data and logs
  /// @param interceptors add the credentials to the requests of this class
  MemberProcesses(
      Network network,
      Program program,
      int size,
      Path folder,
      List<ClientInterceptor> interceptors) {
    this.network = network;
    this.program = program;
    this.folder = folder;
    this.interceptors = interceptors;
    List<String> peers = IntStream.range(0, size).mapToObj(this::freePeerUrl).toList();
    String cluster =
        IntStream.range(0, size)
            .mapToObj(i -> name(i) + "=" + peers.get(i))
            .collect(Collectors.joining(","));
    for (int i = 0; i < size; i++) {
      members.add(process(i, peers.get(i), cluster, "new"));
    }
  }

  /// Makes a member that can join the cluster, on the host of another one. It is not started.
  ///
  /// @param host the index of the other one
  MemberProcess joining(int host) {
    String peer = freePeerUrl(host);
    String others =
        members.stream()
            .map(member -> member + "=" + member.peerUrl())
            .collect(Collectors.joining(","));
    return process(host, peer, others + "," + name(made) + "=" + peer, "existing");
  }

  private MemberProcess process(int host, String peer, String cluster, String state) {
    int number = made++;
    String name = name(number);
    String endpoint = network.host(host) + ":" + freePort();
    List<String> flags =
        List.of(
            "--name=" + name,
            "--data-dir=" + folder.resolve(name),
            "--listen-client-urls=http://" + endpoint,
            "--advertise-client-urls=http://" + endpoint,
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=" + cluster,
            "--initial-cluster-state=" + state);
    return new MemberProcess(
        name,
        peer,
        endpoint,
        network.on(host, program.command(number, flags)),
        folder.resolve(name),
        folder.resolve(name + ".log"),
        interceptors);
  }

  /// Puts a new member into the place of one that was removed from the cluster, and deletes the
  /// data of that one.
  void replace(int index, MemberProcess by) {
    MemberProcess removed = members.set(index, by);
    snapshotsOfRemoved += snapshots(removed);
    removed.close();
    DataFaults.delete(removed.data());
  }

  private static String name(int member) {
    return "m" + (member + 1);
  }

  private String freePeerUrl(int host) {
    return "http://" + network.host(host) + ":" + freePort();
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  List<MemberProcess> members() {
    return members;
  }

  List<String> endpoints() {
    return members.stream().map(MemberProcess::endpoint).toList();
  }

  /// The `host:port` of each member for other members and for `SampoClient`.
  List<String> peerAddresses() {
    return members.stream().map(member -> URI.create(member.peerUrl()).getAuthority()).toList();
  }

  /// Returns the member that is the leader of the latest term by its own status.
  Optional<Integer> leader() {
    int leader = -1;
    long term = -1;
    for (int i = 0; i < members.size(); i++) {
      Optional<StatusResponse> view = members.get(i).status();
      if (view.isPresent()
          && view.get().getLeader() == view.get().getHeader().getMemberId()
          && view.get().getRaftTerm() > term) {
        leader = i;
        term = view.get().getRaftTerm();
      }
    }
    return leader < 0 ? Optional.empty() : Optional.of(leader);
  }

  /// The last entry that a member has applied, or 0 if none answers.
  long lastApplied() {
    return members.stream().mapToLong(MemberProcesses::applied).max().orElse(0);
  }

  /// Whether every member has applied the log up to an entry.
  boolean allHaveApplied(long index) {
    return members.stream().allMatch(member -> applied(member) >= index);
  }

  private static long applied(MemberProcess member) {
    return member.status().map(StatusResponse::getRaftAppliedIndex).orElse(0L);
  }

  /// The number of times that a member has installed the snapshot of another one.
  long snapshots() {
    return snapshotsOfRemoved + members.stream().mapToLong(MemberProcesses::snapshots).sum();
  }

  private static long snapshots(MemberProcess member) {
    return member.logLines("the store was replaced");
  }

  /// Returns whether every member answers and all name the same leader.
  boolean allFollowOne() {
    List<Long> leaders =
        members.stream()
            .map(member -> member.status().map(StatusResponse::getLeader).orElse(0L))
            .distinct()
            .toList();
    return leaders.size() == 1 && leaders.getFirst() != 0;
  }

  void startMissing() {
    members.stream().filter(member -> !member.runs()).forEach(MemberProcess::start);
  }

  @Override
  public void close() {
    members.forEach(MemberProcess::close);
  }
}
