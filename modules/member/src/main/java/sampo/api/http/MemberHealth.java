package sampo.api.http;

import actors.RaftStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.raft.impairment.WithdrawalStatus;
import sampo.service.Kv;
import sampo.service.Maintenance;
import sampo.service.request.MemberContext;

/// The state of a member that health checks need.
public final class MemberHealth {

  private final MemberContext member;
  private final Kv kv;
  private final Maintenance maintenance;
  private final BooleanSupplier isDiskFull;

  /// @param isDiskFull whether the member rejects writes for lack of disk space
  public MemberHealth(
      MemberContext member, Kv kv, Maintenance maintenance, BooleanSupplier isDiskFull) {
    this.isDiskFull = isDiskFull;
    this.member = member;
    this.kv = kv;
    this.maintenance = maintenance;
  }

  RaftStatus status() {
    return member.status().get();
  }

  boolean hasLeader() {
    return member.hasLeader();
  }

  boolean rejectsAsLearner() {
    return member.rejectsAsLearner();
  }

  WithdrawalStatus withdrawal() {
    return member.withdrawal();
  }

  /// The types of the alarms that are a problem of this member or of the whole cluster. A full disk
  /// raises no alarm, because other members can still write, but its clients get the same error.
  List<AlarmType> alarms() {
    var raised = maintenance.effectiveAlarms().stream().map(alarm -> alarm.getAlarm());
    var ofDisk = Stream.of(AlarmType.NOSPACE).filter(_ -> isDiskFull.getAsBoolean());
    return Stream.concat(raised, ofDisk).toList();
  }

  /// A linearizable [#read] that fails after an election timeout.
  CompletableFuture<?> readSoon() {
    return member.time().orTimeout(read(false).copy(), member.limits().electionTimeout());
  }

  /// Reads one key, and fails as a client's read would.
  CompletableFuture<?> read(boolean serializable) {
    if (!serializable && !member.permissions().servesClients()) {
      return CompletableFuture.failedFuture(EtcdError.AUTH_NOT_ENABLED.exception());
    }
    return kv.range(
        RangeRequest.newBuilder()
            .setKey(KeyRange.ZERO_BYTE)
            .setLimit(1)
            .setKeysOnly(true)
            .setSerializable(serializable)
            .build());
  }
}
