package torture;

import io.grpc.ClientInterceptor;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.StatusResponse;

/// The members of a cluster on the hosts of a [Network], for programs that run in a [Sandbox] and
/// so cannot use the JUnit extension [process.fixture.Cluster].
final class MemberProcesses implements AutoCloseable {

  /// Short, so that watchers receive progress notifications while there are faults.
  private static final String PROGRESS_INTERVAL = "watch-progress-notify-interval=500ms";

  private final Network network;
  private final Program program;
  private final Path folder;
  private final List<ClientInterceptor> interceptors;
  private final IntFunction<Path> disks;
  private final IntFunction<List<String>> moreFlags;
  private final List<Member> members = new CopyOnWriteArrayList<>();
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
    this(network, program, size, folder, interceptors, _ -> folder, _ -> List.of());
  }

  /// @param folder the directory for logs
  /// @param disks the directory for data, by the index of a host
  /// @param moreFlags further flags and system properties of members, by the index of a host
  MemberProcesses(
      Network network,
      Program program,
      int size,
      Path folder,
      List<ClientInterceptor> interceptors,
      IntFunction<Path> disks,
      IntFunction<List<String>> moreFlags) {
    this.disks = disks;
    this.moreFlags = moreFlags;
    this.network = network;
    this.program = program;
    this.folder = folder;
    this.interceptors = interceptors;
    var flags = MemberFlags.together(IntStream.range(0, size).mapToObj(this::next).toList());
    flags.forEach(each -> members.add(member(each)));
  }

  /// Makes a member that can join the cluster, on the host of another one. It is not started.
  ///
  /// @param host the index of the other one
  Member joining(int host) {
    var flags = next(host);
    var all = Stream.concat(members.stream().map(Member::flags), Stream.of(flags)).toList();
    return member(
        flags.inCluster(MemberFlags.initialCluster(all)).with("--initial-cluster-state=existing"));
  }

  /// Makes the only member of another cluster, on the first host. It is not started.
  Member alone(String name, Path disk, List<String> flags) {
    return member(flags(name, 0, disk, flags));
  }

  private MemberFlags next(int host) {
    return flags("m" + ++made, host, disks.apply(host), moreFlags.apply(host));
  }

  private MemberFlags flags(String name, int host, Path disk, List<String> more) {
    var machine =
        new MemberFlags.Host(
            network.host(host), network.peerHost(host), network.on(host, List.of()));
    return MemberFlags.alone(disk, name, machine)
        .with(flagsOfProgram(host))
        .with(more.toArray(String[]::new));
  }

  private String[] flagsOfProgram(int host) {
    if (program == Program.ETCD) {
      // Before 3.6 the flag has another name.
      boolean isNew = Shell.succeeds("etcd --%s --version".formatted(PROGRESS_INTERVAL));
      return new String[] {"--" + (isNew ? "" : "experimental-") + PROGRESS_INTERVAL};
    }
    return new String[] {
      "--" + PROGRESS_INTERVAL,
      // Both layouts of the threads are tested, however many CPUs the machine has.
      "-Dsampo.raft.remoting-thread-cpus=" + (host % 2 == 0 ? 1 : Integer.MAX_VALUE),
      // A member that was down for some seconds needs a snapshot.
      "-Dsampo.journal.index-interval=4 KiB",
      "-Dsampo.journal.keep-bytes=16 KiB",
      "-Dsampo.raft.log-memory=16 KiB",
      "-Dsampo.raft.store-sync-bytes=16 KiB"
    };
  }

  private Member member(MemberFlags flags) {
    var member = new Member(program, flags, folder.resolve(flags.name() + ".log"));
    member.intercept(interceptors);
    return member;
  }

  /// Puts a new member into the place of one that was removed from the cluster, and deletes the
  /// data of that one.
  void replace(int index, Member by) {
    Member removed = members.set(index, by);
    snapshotsOfRemoved += snapshots(removed);
    removed.close();
    DataFaults.delete(removed.flags().dataDir());
  }

  List<Member> members() {
    return members;
  }

  List<String> endpoints() {
    return members.stream().map(Member::endpoint).toList();
  }

  /// The `host:port` of each member for other members and for `SampoClient`.
  List<String> peerAddresses() {
    return members.stream()
        .map(member -> URI.create(member.flags().peerUrl()).getAuthority())
        .toList();
  }

  /// Returns the member that is the leader of the latest term by its own status.
  Optional<Integer> leader() {
    int leader = -1;
    long term = -1;
    for (int i = 0; i < members.size(); i++) {
      Optional<StatusResponse> view = members.get(i).tryStatus();
      if (view.isPresent()
          && view.get().getLeader() == view.get().getHeader().getMemberId()
          && view.get().getRaftTerm() > term) {
        leader = i;
        term = view.get().getRaftTerm();
      }
    }
    return leader < 0 ? Optional.empty() : Optional.of(leader);
  }

  /// Returns the index of the affected member. If there is no leader at the moment, the first
  /// member is used.
  int indexOf(Fault.Target target) {
    return switch (target) {
      case Fault.Target.Number(var index) -> index;
      case Fault.Target.TheLeader _ -> leader().orElse(0);
    };
  }

  /// Returns the indexes of a member and of those after it that the scope includes.
  List<Integer> indexesOf(int first, Fault.Scope scope) {
    int count =
        switch (scope) {
          case ONE -> 1;
          case MAJORITY -> members.size() / 2 + 1;
          case ALL -> members.size();
        };
    return IntStream.range(first, first + count).mapToObj(i -> i % members.size()).toList();
  }

  /// The last entry that a member has applied, or 0 if none answers.
  long lastApplied() {
    return members.stream().mapToLong(MemberProcesses::applied).max().orElse(0);
  }

  /// Whether every member has applied the log up to an entry.
  boolean allHaveApplied(long index) {
    return members.stream().allMatch(member -> applied(member) >= index);
  }

  private static long applied(Member member) {
    return member.tryStatus().map(StatusResponse::getRaftAppliedIndex).orElse(0L);
  }

  /// The number of times that a member has installed the snapshot of another one.
  long snapshots() {
    return snapshotsOfRemoved + members.stream().mapToLong(MemberProcesses::snapshots).sum();
  }

  private static long snapshots(Member member) {
    return member.logLines("the store was replaced").size();
  }

  /// Returns whether every member answers and all name the same leader.
  boolean allFollowOne() {
    List<Long> leaders =
        members.stream()
            .map(member -> member.tryStatus().map(StatusResponse::getLeader).orElse(0L))
            .distinct()
            .toList();
    return leaders.size() == 1 && leaders.getFirst() != 0;
  }

  /// Waits until all members follow one leader.
  ///
  /// @return false if a member has ended, or after [Nemesis#TIMEOUT]
  boolean awaitAll() throws InterruptedException {
    return Nemesis.await(Nemesis.TIMEOUT, () -> !allRun() || allFollowOne()) && allRun();
  }

  private boolean allRun() {
    return members.stream().allMatch(Member::isRunning);
  }

  void startMissing() {
    members.stream().filter(member -> !member.isRunning()).forEach(Member::start);
  }

  @Override
  public void close() {
    members.forEach(Member::close);
  }
}
