package attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import process.fixture.Bytes;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.storage.DiskReserve;

/// Another program fills the disk of a member. The member refuses writes and says why, answers
/// reads, loses nothing, and goes on by itself once there is space. This class finds a write that
/// fails badly on a real full file system.
@Tag("process")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DiskTest {

  private static final String SIZE = "420m";
  private static final int VALUE_BYTES = 64 << 10;
  private static final long FULL_BYTES = 1 << 20;

  private final AtomicInteger keys = new AtomicInteger();
  private Path folder = Path.of("");
  private Path disk = Path.of("");
  private @Nullable Member started;

  @BeforeAll
  void mount() throws IOException {
    Assumptions.assumeTrue(
        System.getProperty("user.name").equals("root"), "only root may mount a small disk");
    folder = Folders.create("Disk-");
    disk = Files.createDirectory(folder.resolve("disk"));
    var mounted = run("mount", "-t", "tmpfs", "-o", "size=" + SIZE, "tmpfs", disk.toString());
    Assumptions.assumeTrue(mounted.exitCode() == 0, "only root may mount: " + mounted.err());
    started = member("m1");
    started.start();
    started.awaitServing();
  }

  @AfterAll
  void unmount() {
    if (started != null) {
      started.close();
      assertThat(run("umount", disk.toString()).exitCode()).isZero();
      Folders.delete(folder);
    }
  }

  private Member member(String name) {
    return new Member(Program.SAMPO, MemberFlags.alone(disk, name), folder.resolve(name + ".log"));
  }

  private Member member() {
    return Objects.requireNonNull(started);
  }

  private static Processes.Result run(String... words) {
    return Processes.run(Map.of(), "", List.of(words));
  }

  /// Writes a file until the disk is full, as another program would.
  private Path fill() {
    return fill(disk.resolve("of-another-program"));
  }

  static Path fill(Path file) {
    byte[] block = new byte[1 << 20];
    try (OutputStream out = Files.newOutputStream(file)) {
      while (true) {
        out.write(block);
      }
    } catch (IOException full) {
      return file;
    }
  }

  private static PutRequest request(int i) {
    byte[] value = new byte[VALUE_BYTES];
    value[0] = (byte) i;
    return PutRequest.newBuilder()
        .setKey(Bytes.of("k" + i))
        .setValue(ByteString.copyFrom(value))
        .build();
  }

  /// Puts new keys until one is refused.
  private Throwable putUntilRefused() {
    while (true) {
      var put = request(keys.get());
      Throwable refusal = catchThrowable(() -> member().kv(Member.TIMEOUT).put(put));
      if (refusal != null) {
        return refusal;
      }
      keys.incrementAndGet();
    }
  }

  private static void assertNoSpace(Throwable refusal) {
    assertThat(Status.fromThrowable(refusal).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(Status.fromThrowable(refusal).getDescription())
        .isEqualTo("etcdserver: mvcc: database space exceeded");
  }

  private void assertAllKept() {
    for (int i = 0; i < keys.get(); i++) {
      PutRequest written = request(i);
      var read = RangeRequest.newBuilder().setKey(written.getKey()).build();
      assertThat(member().kv(Member.TIMEOUT).range(read).getKvsList())
          .singleElement()
          .satisfies(pair -> assertThat(pair.getValue()).isEqualTo(written.getValue()));
    }
  }

  private void awaitWritable() {
    Awaitility.await("a write succeeds")
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(() -> member().kv(Member.TIMEOUT).put(request(0)).hasHeader());
  }

  @Test
  void aDiskThatAnotherProgramFillsUnderLoadStopsOnlyWrites() throws IOException {
    long life = member().processId();
    var load = CompletableFuture.supplyAsync(this::putUntilRefused);
    Awaitility.await("load").until(() -> keys.get() > 50);
    Path foreign = fill();
    assertNoSpace(load.join());
    assertAllKept();
    assertThat(member().log()).anyMatch(line -> line.contains("is almost full"));
    var deletion = DeleteRangeRequest.newBuilder().setKey(Bytes.of("none")).build();
    assertThat(member().kv(Member.TIMEOUT).deleteRange(deletion).getDeleted()).isZero();
    Files.delete(foreign);
    awaitWritable();
    assertThat(member().processId()).isEqualTo(life);
  }

  /// A program with a log, for example, tries again and again. It would take all space that the
  /// member gives back before it needs it.
  @Test
  void aProgramThatNeverStopsWritingDoesNotGetTheReserve() throws IOException {
    var isOver = new AtomicBoolean();
    Path foreign = disk.resolve("of-a-persistent-program");
    var program = CompletableFuture.runAsync(() -> append(foreign, isOver));
    Awaitility.await("a full disk")
        .until(() -> Files.getFileStore(disk).getUsableSpace() < FULL_BYTES);
    var deletion = DeleteRangeRequest.newBuilder().setKey(Bytes.of("none")).build();
    try {
      for (int i = 0; i < 20; i++) {
        assertThat(member().kv(Member.TIMEOUT).deleteRange(deletion).hasHeader()).isTrue();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    } finally {
      isOver.set(true);
      program.join();
      Files.delete(foreign);
    }
    awaitWritable();
    Path reserve = member().flags().dataDir().resolve("member/reserve");
    Awaitility.await("the reserve is complete again")
        .until(() -> Files.exists(reserve) && Files.size(reserve) == DiskReserve.BYTES);
  }

  private static void append(Path file, AtomicBoolean isOver) {
    var block = ByteBuffer.allocate(64 << 10);
    try (var out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (!isOver.get()) {
        try {
          out.write(block.clear());
        } catch (IOException full) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aMemberStartsOnAFullDiskAndGoesOnOnceThereIsSpace() throws IOException {
    member().kv(Member.TIMEOUT).put(request(0));
    keys.compareAndSet(0, 1);
    member().kill();
    Path foreign = fill();
    member().start();
    member().awaitServing();
    assertAllKept();
    assertNoSpace(catchThrowable(() -> member().kv(Member.TIMEOUT).put(request(0))));
    Files.delete(foreign);
    awaitWritable();
  }

  @Test
  void aNewMemberOnAFullDiskSaysSo() throws IOException {
    member().kill();
    Path foreign = fill();
    var refused = Processes.run(Map.of(), "", Program.SAMPO.command(member("m2").flags().words()));
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("is full", "ree some space and start");
    Files.delete(foreign);
    member().start();
    member().awaitServing();
    awaitWritable();
  }

  /// Starts the stopped member in a way in which it cannot run, and returns what it says last.
  private String refusal(String... before) {
    List<String> words =
        Stream.concat(Stream.of(before), Program.SAMPO.command(member().flags().words()).stream())
            .toList();
    var refused = run(words.toArray(String[]::new));
    assertThat(refused.exitCode()).as("%s", refused.err()).isEqualTo(1);
    return refused.err().lines().toList().getLast();
  }

  @Test
  @Tag("long")
  void aMemberThatMayNotUseItsFilesSaysWhy() throws IOException {
    member().kill();
    Path data = member().flags().dataDir().resolve("member");
    remount("ro");
    assertThat(refusal()).contains("its file system is read-only: mount it for writing");
    remount("rw");
    // Root without its capabilities is a user like any other.
    String[] plainUser = {"setpriv", "--bounding-set=-all", "--inh-caps=-all"};
    for (String name : List.of("journal", "store/CURRENT", "")) {
      assertThat(run("chown", "12345", data.resolve(name).toString()).exitCode()).isZero();
      assertThat(refusal(plainUser))
          .contains("this user may not use", "must belong to the user of the member");
      assertThat(run("chown", "0", data.resolve(name).toString()).exitCode()).isZero();
    }
    member().start();
    member().awaitServing();
    assertAllKept();
  }

  private void remount(String option) {
    assertThat(run("mount", "-o", "remount," + option, disk.toString()).exitCode()).isZero();
  }

  /// The checks of the free space may come too late, because LevelDB writes in the background.
  @Test
  void aWriteOfLevelDbThatFindsNoSpaceFailsAndDoesNotEndTheProcess() throws IOException {
    member().kill();
    Path rows = Files.createDirectory(disk.resolve("filled"));
    var ended =
        run(
            ProcessHandle.current().info().command().orElseThrow(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:ErrorFile=/dev/null",
            "-Xmx200m",
            "-cp",
            System.getProperty("java.class.path"),
            FillingWriter.class.getName(),
            rows.toString());
    assertThat(run("rm", "-r", rows.toString()).exitCode()).isZero();
    assertThat(ended.out()).startsWith("NO_SPACE: ").contains("is full: free some space");
    member().start();
    member().awaitServing();
  }

  @Test
  void whereTheNativeLibraryCannotBeLoadedLevelDbInJavaReadsTheSameFiles() {
    var _ = member().kv(Member.TIMEOUT).put(request(0));
    keys.compareAndSet(0, 1);
    restartWith("noexec");
    assertThat(member().log()).filteredOn(line -> line.contains("LevelDB in Java is")).hasSize(1);
    assertAllKept();
    var _ = member().kv(Member.TIMEOUT).put(request(0));
    restartWith("exec");
    assertAllKept();
  }

  /// Restarts the member after the disk was mounted with another option.
  private void restartWith(String option) {
    member().kill();
    remount(option);
    member().start();
    member().awaitServing();
  }
}
