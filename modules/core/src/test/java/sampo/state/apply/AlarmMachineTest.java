package sampo.state.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.Defaults;
import sampo.raft.proposal.ProposalKind;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.Proposal.RequestCase;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// The proposals that each alarm forbids.
final class AlarmMachineTest {

  private static final Set<RequestCase> REQUESTS =
      EnumSet.complementOf(EnumSet.of(RequestCase.REQUEST_NOT_SET));

  private static Proposal proposal(RequestCase request) {
    var field = Proposal.getDescriptor().findFieldByNumber(request.getNumber());
    var proposal = Proposal.newBuilder();
    return proposal.setField(field, proposal.newBuilderForField(field).build()).build();
  }

  private static Set<RequestCase> refused(AlarmType type, EtcdError error) {
    var alarms = withAlarm(type);
    return REQUESTS.stream()
        .filter(request -> isRefused(alarms, proposal(request), error))
        .collect(Collectors.toSet());
  }

  private static AlarmMachine withAlarm(AlarmType type) {
    var alarms = new AlarmMachine();
    var batch = Store.open(new MemoryBackend(), Defaults.storeLimits()).begin();
    var activate = AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE).setAlarm(type);
    alarms.applyClientRequest(batch, activate.build());
    return alarms;
  }

  private static boolean isRefused(AlarmMachine alarms, Proposal proposal, EtcdError error) {
    try {
      alarms.check(proposal);
      return false;
    } catch (EtcdException refused) {
      assertThat(refused.error()).isEqualTo(error);
      return true;
    }
  }

  @Test
  void everyRequestHasAKind() {
    assertThat(REQUESTS)
        .allMatch(request -> ProposalKind.of(proposal(request)) != ProposalKind.UNKNOWN);
    assertThat(ProposalKind.of(Proposal.getDefaultInstance())).isEqualTo(ProposalKind.UNKNOWN);
  }

  @Test
  void corruptForbidsEveryChangeOfKeysAndLeases() {
    assertThat(refused(AlarmType.CORRUPT, EtcdError.CORRUPT))
        .containsExactlyInAnyOrder(
            RequestCase.PUT,
            RequestCase.DELETE_RANGE,
            RequestCase.TXN,
            RequestCase.COMPACTION,
            RequestCase.LEASE_GRANT,
            RequestCase.LEASE_REVOKE,
            RequestCase.LEASE_EXPIRIES);
  }

  @Test
  void noSpaceForbidsRequestsThatMakeTheStoreGrow() {
    assertThat(refused(AlarmType.NOSPACE, EtcdError.NO_SPACE))
        .containsExactlyInAnyOrder(RequestCase.PUT, RequestCase.LEASE_GRANT);
  }

  @Test
  void noSpaceForbidsTransactionsThatCanWrite() {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
    var writing = TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(put));
    var alarms = withAlarm(AlarmType.NOSPACE);
    assertThat(Stream.of(writing, TxnRequest.newBuilder()))
        .extracting(txn -> Proposal.newBuilder().setTxn(txn).build())
        .extracting(txn -> isRefused(alarms, txn, EtcdError.NO_SPACE))
        .containsExactly(true, false);
  }

  @Test
  void theAlarmOfAMemberThatHasStoppedBecauseOfDamageForbidsNothing() {
    var alarms = new AlarmMachine();
    var batch = Store.open(new MemoryBackend(), Defaults.storeLimits()).begin();
    var alarm = AlarmRequest.newBuilder().setMemberID(7).setAlarm(AlarmType.CORRUPT);
    alarms.applyDamagedMember(batch, alarm.setAction(AlarmAction.ACTIVATE).build());
    assertThat(alarms.raised()).hasSize(1);
    assertThat(alarms.effective()).isEmpty();
    assertThat(alarms.isDamaged(7)).isTrue();
    assertThat(REQUESTS)
        .noneMatch(request -> isRefused(alarms, proposal(request), EtcdError.CORRUPT));
    alarms.applyMemberRequest(batch, alarm.setAction(AlarmAction.DEACTIVATE).build());
    assertThat(alarms.raised()).as("only the member itself knows").hasSize(1);
    alarms.applyDamagedMember(batch, alarm.build());
    assertThat(alarms.raised()).isEmpty();
  }

  // A client may name any member, and every alarm is in the memory of all members.
  @Test
  void clientsCanRaiseABoundedNumberOfAlarms() {
    var alarms = new AlarmMachine();
    var batch = Store.open(new MemoryBackend(), Defaults.storeLimits()).begin();
    for (long member = 1; member <= 1000; member++) {
      assertThat(alarms.applyClientRequest(batch, noSpaceAt(member)).getAlarmsCount()).isOne();
    }
    assertThatThrownBy(() -> alarms.applyClientRequest(batch, noSpaceAt(1001)))
        .hasMessageContaining(EtcdError.TOO_MUCH_AUTH_OR_ALARMS.text());
    assertThat(alarms.applyClientRequest(batch, noSpaceAt(7)).getAlarmsCount()).isOne();
    assertThat(alarms.applyMemberRequest(batch, noSpaceAt(1001)).getAlarmsCount()).isOne();
  }

  private static AlarmRequest noSpaceAt(long member) {
    return AlarmRequest.newBuilder()
        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
        .setMemberID(member)
        .setAlarm(AlarmType.NOSPACE)
        .build();
  }
}
