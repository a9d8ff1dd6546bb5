package sampo.components;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.LoggerContext;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.net.Authenticator;
import java.net.ProxySelector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.Security;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.logging.LogManager;
import org.slf4j.LoggerFactory;
import process.fixture.Member;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.PutRequest;

/// The application of [GuestTest]. It runs a member twice on one directory, with each LevelDB, and
/// fails if a write is lost or if the JVM has changed.
final class HostApplication {

  private HostApplication() {}

  public static void main(String[] arguments) throws Exception {
    var directory = Path.of(arguments[0]);
    String clients = "https://127.0.0.1:" + Ports.free();
    String peers = "https://127.0.0.1:" + Ports.free();
    String[] flags = {
      "--name=m1",
      "--data-dir=" + directory.resolve("m1"),
      "--auto-tls",
      "--peer-auto-tls",
      "--listen-client-urls=" + clients,
      "--advertise-client-urls=" + clients,
      "--listen-peer-urls=" + peers,
      "--initial-advertise-peer-urls=" + peers
    };
    var before = state(directory);
    var threads = threads();
    assertThat(revisionOfAWrite(flags, before, directory)).isEqualTo(2);
    System.setProperty("sampo.store.native", "off");
    ConfigFactory.invalidateCaches();
    assertThat(revisionOfAWrite(flags, state(directory), directory)).isEqualTo(3);
    System.clearProperty("sampo.store.native");
    requireUnchanged(before, directory);
    await()
        .atMost(Member.TIMEOUT)
        .pollInSameThread()
        .untilAsserted(() -> assertThat(threads()).isSubsetOf(threads));
  }

  private static long revisionOfAWrite(String[] flags, Set<String> before, Path directory)
      throws Exception {
    try (var member = SampoNode.start(Flags.parse(flags))) {
      member.whenReady().toCompletableFuture().join();
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
      long revision = member.kv().put(put).join().getHeader().getRevision();
      requireUnchanged(before, directory);
      return revision;
    }
  }

  private static void requireUnchanged(Set<String> before, Path directory) throws Exception {
    var now = state(directory);
    var changes = new ArrayList<String>();
    now.stream().filter(one -> !before.contains(one)).forEach(one -> changes.add("+ " + one));
    before.stream().filter(one -> !now.contains(one)).forEach(one -> changes.add("- " + one));
    assertThat(changes).as("changes of the JVM").isEmpty();
  }

  /// The threads without the JDK's own, which are in other groups or belong to its common pool.
  private static List<String> threads() {
    var group = Thread.currentThread().getThreadGroup();
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> group.parentOf(thread.getThreadGroup()))
        .map(Thread::getName)
        .filter(name -> !name.startsWith("ForkJoinPool.commonPool"))
        .toList();
  }

  /// A line for each fact that the whole JVM shares.
  private static Set<String> state(Path directory) throws Exception {
    var state = new TreeSet<String>();
    addLoggers(state);
    state.add("defaults " + TimeZone.getDefault().getID() + " " + Locale.getDefault());
    state.add("network " + ProxySelector.getDefault() + " " + Authenticator.getDefault());
    state.add("streams " + System.in + " " + System.out + " " + System.err);
    state.add("handler " + Thread.getDefaultUncaughtExceptionHandler());
    state.add("providers " + List.of(Security.getProviders()));
    ManagementFactory.getPlatformMBeanServer()
        .queryNames(null, null)
        .forEach(name -> state.add("bean " + name));
    var hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
    hooks.setAccessible(true);
    ((Map<?, ?>) hooks.get(null)).keySet().forEach(hook -> state.add("hook " + hook));
    var file = Files.createFile(directory.resolve("umask"));
    state.add("new files " + PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    Files.delete(file);
    System.getProperties().forEach((name, value) -> state.add("property " + name + "=" + value));
    return state;
  }

  /// A logger without settings of its own changes nothing.
  private static void addLoggers(Set<String> state) {
    var manager = LogManager.getLogManager();
    for (String name : Collections.list(manager.getLoggerNames())) {
      var log = manager.getLogger(name);
      if (log != null
          && (log.getLevel() != null
              || log.getFilter() != null
              || log.getHandlers().length > 0
              || !log.getUseParentHandlers())) {
        state.add("logger %s %s %s".formatted(name, log.getLevel(), List.of(log.getHandlers())));
      }
    }
    var logback = (LoggerContext) LoggerFactory.getILoggerFactory();
    state.add("logback filters " + logback.getTurboFilterList());
    for (var log : logback.getLoggerList()) {
      if (log.getLevel() != null) {
        state.add("logback " + log.getName() + " " + log.getLevel());
      }
      log.iteratorForAppenders().forEachRemaining(to -> state.add("logback " + log + " " + to));
    }
  }
}
