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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import sampo.SampoNode;
import sampo.config.GivenFlags;
import sampo.config.HttpUrl;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.Libraries;
import sampo.config.Settings;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;

/// A member in this JVM, which needs Java 25. Its directory is in memory where the system has one
/// there, and is deleted at the end, also if the JVM is told to stop before.
final class EmbeddedMember implements TestMember {

  private static final String HOST = "127.0.0.1";
  private static final Path MEMORY = Path.of("/dev/shm");

  /// The number of starts with other ports, if another process takes one at the same moment.
  private static final int ATTEMPTS = 10;

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  /// The number of keys that one transaction deletes; below the default of `--max-txn-ops`.
  private static final int BATCH = 100;

  private final SampoNode node;
  private final Settings settings;
  private final Thread atExit = Thread.ofPlatform().unstarted(this::stop);

  private EmbeddedMember(SampoNode node, Settings settings) {
    this.node = node;
    this.settings = settings;
  }

  /// Starts a member, and returns once it leads.
  static EmbeddedMember start() {
    Libraries.requireUsable();
    for (int attempt = 1; ; attempt++) {
      var urls = freeUrls();
      var settings = settings(createDirectory(), urls.getFirst(), urls.getLast());
      try {
        return start(settings);
      } catch (InvalidSettings refused) {
        if (attempt == ATTEMPTS) {
          throw refused;
        }
      }
    }
  }

  /// Starts a member. If that fails, its directory is deleted.
  static EmbeddedMember start(Settings settings) {
    SampoNode node;
    try {
      node = SampoNode.start(settings);
    } catch (InterruptedException ended) {
      delete(settings.dataDir());
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted before the member has started", ended);
    } catch (RuntimeException failed) {
      delete(settings.dataDir());
      throw failed;
    }
    var member = new EmbeddedMember(node, settings);
    Runtime.getRuntime().addShutdownHook(member.atExit);
    var _ = node.kv().range(RangeRequest.newBuilder().setKey(ALL).build()).join();
    return member;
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

  /// Two different ports.
  private static List<HttpUrl> freeUrls() {
    var loopback = InetAddress.getLoopbackAddress();
    try (var one = new ServerSocket(0, 1, loopback);
        var other = new ServerSocket(0, 1, loopback)) {
      return Stream.of(one, other)
          .map(socket -> HttpUrl.parse("http://" + HOST + ":" + socket.getLocalPort()))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The defaults, with a directory and URLs of its own.
  static Settings settings(Path directory, HttpUrl clients, HttpUrl peers) {
    var defaults = Flags.parse("--name=test");
    return new Settings(
        defaults.name(),
        directory,
        List.of(clients),
        List.of(clients),
        List.of(peers),
        List.of(peers),
        new InitialCluster(Map.of(defaults.name(), List.of(peers)), "test"),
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
  public void close() {
    try {
      if (Runtime.getRuntime().removeShutdownHook(atExit)) {
        stop();
      }
    } catch (IllegalStateException atExitAlready) {
      // The JVM ends, and stops the member.
    }
  }

  private synchronized void stop() {
    node.close();
    delete(directory());
  }
}
