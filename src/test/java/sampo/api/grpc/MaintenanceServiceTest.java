package sampo.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.backup.file.BackupFile;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.DowngradeRequest;
import sampo.etcd.etcdserverpb.HashKVRequest;
import sampo.etcd.etcdserverpb.HashRequest;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc.MaintenanceBlockingStub;
import sampo.etcd.etcdserverpb.MoveLeaderRequest;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.SnapshotResponse;

/// The Maintenance service over a real socket.
final class MaintenanceServiceTest {

  private final ClientPort port = new ClientPort();
  private final MaintenanceBlockingStub maintenance =
      MaintenanceGrpc.newBlockingStub(port.channel());

  @TempDir private Path folder;

  @AfterEach
  void close() {
    port.close();
  }

  @Test
  void alarmsAreActivatedListedAndDeactivated() {
    var raise =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setMemberID(0xbeef)
            .setAlarm(AlarmType.CORRUPT);
    assertThat(maintenance.alarm(raise.build()).getAlarmsCount()).isOne();
    assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsCount()).isOne();
    assertThat(port.scrape())
        .contains("etcd_debugging_server_alarms{alarm_type=\"CORRUPT\",server_id=\"beef\"} 1");
    assertThatThrownBy(() -> port.fill(1, 1)).hasMessage("DATA_LOSS: etcdserver: corrupt cluster");
    maintenance.alarm(raise.setAction(AlarmAction.DEACTIVATE).build());
    port.fill(1, 1);
    assertThat(port.scrape()).doesNotContain("etcd_debugging_server_alarms{");
  }

  @Test
  void otherMethodsAnswerOrFailAsDocumented() {
    port.fill(3, 10);
    assertThat(maintenance.hash(HashRequest.getDefaultInstance()).getHash()).isNotZero();
    assertThat(maintenance.hashKV(HashKVRequest.getDefaultInstance()).getHashRevision())
        .isEqualTo(4);
    assertThat(maintenance.defragment(DefragmentRequest.getDefaultInstance()).hasHeader()).isTrue();
    assertThatThrownBy(
            () -> maintenance.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(5).build()))
        .hasMessage("FAILED_PRECONDITION: etcdserver: bad leader transferee");
    assertThatThrownBy(
            () -> maintenance.downgrade(DowngradeRequest.newBuilder().setVersion("3.5").build()))
        .hasMessage("INVALID_ARGUMENT: etcdserver: invalid downgrade target version");
  }

  @Test
  void aSnapshotIsABackupWithItsChecksum() throws IOException {
    port.fill(200, 5000);
    List<SnapshotResponse> all = new ArrayList<>();
    maintenance.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(all::add);
    Path file = folder.resolve("backup");
    try (OutputStream out = Files.newOutputStream(file)) {
      for (var part : all) {
        part.getBlob().writeTo(out);
      }
    }
    try (var backup = BackupFile.open(file, BackupFile.Digest.REQUIRED)) {
      var content = backup.verify();
      assertThat(content.revision()).isEqualTo(201);
      assertThat(content.status().keys()).isEqualTo(200);
      assertThat(all.getFirst().getRemainingBytes() + all.getFirst().getBlob().size())
          .isEqualTo(content.status().bytes());
    }
    assertThat(all.getLast().getBlob().size()).isEqualTo(32);
    assertThat(all.getLast().getRemainingBytes()).isZero();
    assertThat(all.subList(0, all.size() - 1)).allMatch(part -> part.getBlob().size() <= 256 << 10);
    assertThat(all).allMatch(part -> part.getVersion().equals("3.7.0") && part.hasHeader());
  }

  @Test
  void aSnapshotIsReadOnlyAsFastAsItsClientReceivesIt() {
    port.fill(300, 100_000);
    var received = new AtomicLong();
    var ended = new AtomicLong();
    var call = port.channel().newCall(MaintenanceGrpc.getSnapshotMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(SnapshotResponse part) {
            received.addAndGet(part.getBlob().size());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.set(status.isOk() ? 1 : 2);
          }
        },
        new Metadata());
    call.sendMessage(SnapshotRequest.getDefaultInstance());
    call.halfClose();
    call.request(1);
    await().until(() -> received.get() > 0);
    assertThat(port.scrape())
        .as("sent so far")
        .containsPattern("grpc_server_msg_sent_total\\{[^}]*Snapshot[^}]*} [12]?\\d\n");
    call.request(100_000);
    await().until(() -> ended.get() == 1);
    assertThat(received.get()).isGreaterThan(30_000_000);
  }

  @Test
  void concurrentSnapshotsAreLimited() {
    port.fill(300, 100_000);
    var one = maintenance.snapshot(SnapshotRequest.getDefaultInstance());
    var two = maintenance.snapshot(SnapshotRequest.getDefaultInstance());
    assertThat(one.hasNext() && two.hasNext()).isTrue();
    assertThatThrownBy(() -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).hasNext())
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("too many requests");
    one.forEachRemaining(_ -> {});
    await()
        .ignoreExceptions()
        .until(() -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).hasNext());
  }
}
