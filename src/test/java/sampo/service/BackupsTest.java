package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.backup.file.EtcdBackup;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.SnapshotResponse;
import sampo.fixture.JvmMember;
import sampo.service.request.Caller;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;
import sampo.util.LimitExceeded;

/// Tests that a backup fails if its client stops reading.
final class BackupsTest {

  private static final long TIMEOUT = JvmMember.SNAPSHOT_TIMEOUT.toNanos();

  private final JvmMember member = JvmMember.start();
  private final Maintenance maintenance = member.maintenance();

  /// The tasks for the thread of the connection, which the test runs itself.
  private final Queue<Runnable> connection = new ArrayDeque<>();

  @BeforeEach
  void fill() {
    // No task can tell that the thread for bulk reads is idle: it may overtake those that wait.
    member.readInline();
    var value = ByteString.copyFrom(new byte[100_000]);
    for (int i = 0; i < 50; i++) {
      var key = ByteString.copyFromUtf8("key" + i);
      member.kv().put(PutRequest.newBuilder().setKey(key).setValue(value).build()).join();
    }
  }

  @AfterEach
  void close() {
    member.close();
  }

  @Test
  void aClientThatStopsReadingFailsAndFreesItsPermit() {
    var one = new Client();
    var two = new Client();
    assertThat(new Client().failure()).hasMessage("etcdserver: too many requests");
    maintenance.tick(0);
    maintenance.tick(TIMEOUT - 1);
    two.read();
    maintenance.tick(TIMEOUT);
    assertThat(one.failure())
        .isInstanceOf(LimitExceeded.class)
        .hasMessage(
            "sampo: nothing of the snapshot was taken for 60 s (sampo.limits.snapshot-patience)");
    assertThat(two.failure()).isNull();
    assertThat(new Client().failure()).isNull();
  }

  @Test
  void aSlowClientIsNotFailed() {
    var slow = new Client();
    for (int i = 0; i < 5; i++) {
      maintenance.tick(i * TIMEOUT);
      maintenance.tick((i + 1) * TIMEOUT - 1);
      slow.read();
    }
    assertThat(slow.failure()).isNull();
  }

  @Test
  void aBackupThatCannotBeOpenedHoldsNoPermit() {
    Supplier<EtcdBackup> broken =
        () -> {
          throw new IllegalStateException("the disk is gone");
        };
    var backups =
        new Backups(
            member.context(),
            member.raftRequests(),
            new Backups.Source(broken, _ -> {}),
            JvmMember.SNAPSHOT_TIMEOUT);
    for (int i = 0; i < 3; i++) {
      assertThat(new Client(backups::open).failure()).hasMessage("the disk is gone");
    }
  }

  /// A client that accepts one batch, and then nothing until [#read] is called.
  private final class Client implements ResponseStream<SnapshotResponse> {
    private final RequestListener<SnapshotRequest> listener;
    private @Nullable Throwable failure;

    Client() {
      this(maintenance::snapshot);
    }

    Client(BiFunction<Client, Caller, RequestListener<SnapshotRequest>> opens) {
      listener = opens.apply(this, Caller.inside(connection::add));
      connection.add(() -> listener.next(SnapshotRequest.getDefaultInstance()));
      runUntilIdle();
    }

    void read() {
      runUntilIdle();
      connection.add(listener::ready);
      runUntilIdle();
    }

    @Nullable Throwable failure() {
      runUntilIdle();
      return failure;
    }

    @Override
    public boolean isReady() {
      return false;
    }

    @Override
    public void send(SnapshotResponse response) {}

    @Override
    public void pull() {}

    @Override
    public void end() {}

    @Override
    public void fail(Throwable why) {
      failure = why;
    }
  }

  private void runUntilIdle() {
    while (!connection.isEmpty()) {
      connection.remove().run();
    }
  }
}
