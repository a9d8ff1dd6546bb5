package sampo.junit;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import sampo.SampoNode;
import sampo.config.GivenFlags;
import sampo.config.HttpUrl;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.Libraries;
import sampo.config.Settings;
import sampo.config.flags.Flags;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.service.request.Caller;

/// A member in this JVM, which needs Java 25. Its directory is in memory where the system has one
/// there, and is deleted at the end, also if the JVM is told to stop before.
final class EmbeddedMember implements TestMember {

  private static final String HOST = "127.0.0.1";
  private static final Path MEMORY = Path.of("/dev/shm");

  /// The number of starts with other ports, if another process takes one at the same moment.
  private static final int ATTEMPTS = 10;

  /// The number of reads that may fail because of an election.
  private static final int READS = 10;

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  /// The number of keys that one transaction deletes; below the default of `--max-txn-ops`.
  private static final int BATCH = 100;

  private final Settings settings;
  private final Thread atExit = Thread.ofPlatform().unstarted(this::end);
  private volatile SampoNode node;
  private boolean hasEnded;

  private EmbeddedMember(SampoNode node, Settings settings) {
    this.node = node;
    this.settings = settings;
  }

  /// Starts a member, and returns once it leads.
  static EmbeddedMember start() {
    return start(1).getFirst();
  }

  /// Starts the members of a cluster, and returns once they serve.
  static List<EmbeddedMember> start(int count) {
    Libraries.requireUsable();
    for (int attempt = 1; ; attempt++) {
      var members = new ArrayList<EmbeddedMember>();
      try {
        var urls = freeUrls(2 * count);
        var peers = urls.subList(count, 2 * count);
        for (int i = 0; i < count; i++) {
          members.add(start(settings(createDirectory(), urls.get(i), peers, i)));
        }
        members.forEach(EmbeddedMember::catchUp);
        return members;
      } catch (RuntimeException failed) {
        members.forEach(EmbeddedMember::close);
        if (attempt == ATTEMPTS || !(failed instanceof InvalidSettings)) {
          throw failed;
        }
      }
    }
  }

  /// Starts a member, without a wait for a leader. If that fails, its directory is deleted.
  static EmbeddedMember start(Settings settings) {
    try {
      var member = new EmbeddedMember(startNode(settings), settings);
      Runtime.getRuntime().addShutdownHook(member.atExit);
      return member;
    } catch (RuntimeException failed) {
      delete(settings.dataDir());
      throw failed;
    }
  }

  private static SampoNode startNode(Settings settings) {
    try {
      return SampoNode.start(settings);
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted before the member has started", ended);
    }
  }

  private static Path createDirectory() {
    try {
      return Files.isWritable(MEMORY)
          ? Files.createTempDirectory(MEMORY, "sampo-test-")
          : Files.createTempDirectory("sampo-test-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// URLs with different ports. Each port stays taken until the last one is chosen.
  private static List<HttpUrl> freeUrls(int count) {
    if (count == 0) {
      return new ArrayList<>();
    }
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var urls = freeUrls(count - 1);
      urls.add(HttpUrl.parse("http://" + HOST + ":" + socket.getLocalPort()));
      return urls;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The defaults, with a directory and URLs of its own.
  ///
  /// @param all the peer URLs of the cluster
  /// @param index the position of this member among them
  static Settings settings(Path directory, HttpUrl clients, List<HttpUrl> all, int index) {
    IntFunction<String> name = i -> all.size() == 1 ? "test" : "test-" + (i + 1);
    var cluster = new LinkedHashMap<String, List<HttpUrl>>();
    all.forEach(url -> cluster.put(name.apply(cluster.size()), List.of(url)));
    var peers = all.get(index);
    var defaults = Flags.parse("--name=" + name.apply(index));
    return new Settings(
        defaults.name(),
        directory,
        List.of(clients),
        List.of(clients),
        List.of(peers),
        List.of(peers),
        new InitialCluster(cluster, "test"),
        Settings.ClusterState.TRANSIENT,
        defaults.heartbeatInterval(),
        defaults.electionTimeout(),
        defaults.security(),
        defaults.service(),
        defaults.log(),
        new GivenFlags(peers, null, false));
  }

  @Override
  public SampoNode node() {
    return node;
  }

  Path directory() {
    return settings.dataDir();
  }

  @Override
  public URI clientUrl() {
    return URI.create(settings.listenClientUrls().getFirst().text());
  }

  @Override
  public URI peerUrl() {
    return URI.create(settings.listenPeerUrls().getFirst().text());
  }

  @Override
  public void deleteKeys() {
    var _ =
        node.kv()
            .deleteRange(DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build())
            .join();
  }

  @Override
  public void deleteKeysWithoutLease() {
    var all = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setKeysOnly(true).build();
    for (var batch : Lists.partition(node.kv().range(all).join().getKvsList(), BATCH)) {
      var deletions = TxnRequest.newBuilder();
      batch.forEach(found -> deletions.addSuccessBuilder().setRequestTxn(deletion(found.getKey())));
      var _ = node.kv().txn(deletions.build()).join();
    }
  }

  /// Deletes a key unless it has a lease at that moment: the application may be running.
  private static TxnRequest deletion(ByteString key) {
    var deletion = TxnRequest.newBuilder();
    deletion.addCompareBuilder().setKey(key).setTarget(Compare.CompareTarget.LEASE).setLease(0);
    deletion.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key);
    return deletion.build();
  }

  @Override
  public boolean revoke(long lease) {
    var request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    try {
      var _ = node.leases().revoke(request, Caller.inside(Runnable::run)).join();
      return true;
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof EtcdException rejected
          && rejected.error() == EtcdError.LEASE_NOT_FOUND) {
        return false;
      }
      throw failed;
    }
  }

  @Override
  public boolean catchUp() {
    for (int attempt = 1; ; attempt++) {
      try {
        var _ = node.kv().range(RangeRequest.newBuilder().setKey(ALL).build()).join();
        var status = node.status();
        return status.self().equals(status.leader());
      } catch (CompletionException failed) {
        if (attempt == READS) {
          throw failed;
        }
      }
    }
  }

  @Override
  public void stop() {
    node.close();
  }

  @Override
  public synchronized boolean restart() {
    if (hasEnded || !node.whenStopped().toCompletableFuture().isDone()) {
      return false;
    }
    node = startNode(settings);
    return true;
  }

  @Override
  public void close() {
    try {
      if (Runtime.getRuntime().removeShutdownHook(atExit)) {
        end();
      }
    } catch (IllegalStateException atExitAlready) {
      // The JVM ends, and stops the member.
    }
  }

  private synchronized void end() {
    hasEnded = true;
    node.close();
    delete(directory());
  }
}
