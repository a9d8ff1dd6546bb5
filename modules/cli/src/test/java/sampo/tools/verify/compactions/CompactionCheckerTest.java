package sampo.tools.verify.compactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.EventHistory;
import sampo.tools.verify.watches.StreamTranscript;

/// Correct histories of compactions and reads are accepted, and each broken guarantee is reported.
/// At each revision from 2 to 9, the same key is written.
final class CompactionCheckerTest {

  private static final Outcome COMPACTED = new Outcome.Refused(EtcdError.COMPACTED);
  private static final Outcome FUTURE = new Outcome.Refused(EtcdError.FUTURE_REVISION);
  private static final Outcome DONE = compacted(9);

  @Test
  void compactedRevisionsAreRejectedAndLaterOnesAreReadable() {
    assertThat(
            broken(
                read(1, 2, found(2)),
                compact(2, 5, DONE),
                read(3, 4, COMPACTED),
                read(4, 5, found(5)),
                read(5, 9, found(9)),
                read(6, 10, FUTURE),
                compact(7, 5, COMPACTED),
                compact(8, 99, FUTURE),
                compact(9, 6, DONE)))
        .isEmpty();
  }

  @Test
  void aRequestDuringACompactionMayTakeEffectBeforeOrAfterIt() {
    assertThat(
            broken(
                compact(1, 5, Outcome.UNKNOWN),
                read(2, 4, found(4)),
                read(3, 4, COMPACTED),
                compact(4, 5, COMPACTED),
                compact(5, 6, DONE)))
        .isEmpty();
    assertThat(broken(during(1, 5, compaction(5), DONE), read(2, 4, found(4)))).isEmpty();
    assertThat(broken(during(1, 5, compaction(5), DONE), read(2, 4, COMPACTED))).isEmpty();
  }

  @Test
  void aCompactedRevisionIsNeverReadAgain() {
    assertThat(broken(compact(1, 5, DONE), read(2, 4, found(4))))
        .containsExactly(Guarantee.COMPACTED_FOR_GOOD);
    assertThat(broken(compact(1, 5, DONE), stale(2, 4, found(4)))).isEmpty();
  }

  @Test
  void aRevisionReportedAsCompactedIsNeverReadAgain() {
    assertThat(broken(compact(1, 5, Outcome.UNKNOWN), read(2, 4, COMPACTED), read(3, 4, found(4))))
        .containsExactly(Guarantee.COMPACTED_FOR_GOOD);
    assertThat(
            broken(compact(1, 5, Outcome.UNKNOWN), compact(2, 5, COMPACTED), read(3, 4, found(4))))
        .containsExactly(Guarantee.COMPACTED_FOR_GOOD);
  }

  @Test
  void otherRevisionsDoNotChange() {
    assertThat(broken(compact(1, 5, DONE), read(2, 5, found(6))))
        .containsExactly(Guarantee.KEPT_BY_COMPACTIONS);
    assertThat(broken(compact(1, 5, DONE), read(2, 7, found())))
        .containsExactly(Guarantee.KEPT_BY_COMPACTIONS);
    assertThat(broken(compact(1, 5, DONE), stale(2, 7, found(5))))
        .containsExactly(Guarantee.KEPT_BY_COMPACTIONS);
  }

  @Test
  void onlyCompactedRevisionsAreReportedAsCompacted() {
    assertThat(broken(compact(1, 5, DONE), read(2, 5, COMPACTED)))
        .containsExactly(Guarantee.KEPT_BY_COMPACTIONS);
    assertThat(broken(read(1, 4, COMPACTED), compact(2, 6, DONE)))
        .containsExactly(Guarantee.KEPT_BY_COMPACTIONS);
    assertThat(broken(compact(1, 5, FUTURE), read(2, 4, COMPACTED)))
        .contains(Guarantee.KEPT_BY_COMPACTIONS);
  }

  @Test
  void aKnownRevisionIsNeverReportedAsFuture() {
    assertThat(broken(read(1, 9, found(9)), read(2, 9, FUTURE)))
        .containsExactly(Guarantee.KEPT_BY_COMPACTIONS);
    assertThat(broken(read(1, 9, found(9)), stale(2, 9, FUTURE))).isEmpty();
    assertThat(broken(read(1, 9, found(9)), compact(2, 8, FUTURE)))
        .containsExactly(Guarantee.COMPACTS_FORWARD);
  }

  @Test
  void aRevisionIsCompactedOnceAndOnlyIfItExists() {
    assertThat(broken(compact(1, 5, DONE), compact(2, 5, DONE)))
        .containsExactly(Guarantee.COMPACTS_FORWARD);
    assertThat(broken(compact(1, 5, DONE), compact(2, 4, DONE)))
        .containsExactly(Guarantee.COMPACTS_FORWARD);
    assertThat(broken(compact(1, 7, compacted(6)))).containsExactly(Guarantee.COMPACTS_FORWARD);
    assertThat(broken(compact(1, 5, COMPACTED))).containsExactly(Guarantee.COMPACTS_FORWARD);
  }

  @Test
  void watchersReceiveOnlyCompactionsThatWereRequested() {
    assertThat(brokenByWatchResponse(2, 5, compact(1, 5, DONE))).isEmpty();
    assertThat(brokenByWatchResponse(2, 6, compact(1, 5, DONE)))
        .containsExactly(Guarantee.KEPT_BY_COMPACTIONS);
    assertThat(brokenByWatchResponse(2, 5, compact(3, 5, DONE)))
        .containsExactly(Guarantee.KEPT_BY_COMPACTIONS);
  }

  private static List<Guarantee> broken(Operation... operations) {
    var violations = new ArrayList<Violation>();
    new CompactionChecker(eventHistory(), List.of(operations), violations::add).judge();
    return violations.stream().map(Violation::guarantee).toList();
  }

  private static List<Guarantee> brokenByWatchResponse(
      long nanos, long compactRevision, Operation... operations) {
    var violations = new ArrayList<Violation>();
    var response = WatchResponse.newBuilder().setCompactRevision(compactRevision).build();
    new CompactionChecker(eventHistory(), List.of(operations), violations::add)
        .judge(
            new StreamTranscript(
                "a client", List.of(new StreamTranscript.Received(nanos, response))));
    return violations.stream().map(Violation::guarantee).toList();
  }

  private static EventHistory eventHistory() {
    return EventHistory.of(
        Stream.iterate(2L, revision -> revision < 10, revision -> revision + 1)
            .map(revision -> Event.newBuilder().setKv(pair(revision)).build()));
  }

  private static KeyValue pair(long revision) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8("key"))
        .setModRevision(revision)
        .setCreateRevision(2)
        .setVersion(revision - 1)
        .build();
  }

  private static Operation compact(long at, long revision, Outcome outcome) {
    return during(at, at, compaction(revision), outcome);
  }

  private static CompactionRequest compaction(long revision) {
    return CompactionRequest.newBuilder().setRevision(revision).build();
  }

  private static Operation read(long at, long revision, Outcome outcome) {
    return during(at, at, RangeRequest.newBuilder().setRevision(revision).build(), outcome);
  }

  private static Operation stale(long at, long revision, Outcome outcome) {
    var request = RangeRequest.newBuilder().setRevision(revision).setSerializable(true).build();
    return during(at, at, request, outcome);
  }

  private static Operation during(long call, long end, Message request, Outcome outcome) {
    return new Operation(0, call, end, request, outcome);
  }

  /// @param revisions the revisions of the pairs in the response
  private static Outcome found(long... revisions) {
    var response = RangeResponse.newBuilder().setHeader(header(9));
    for (long revision : revisions) {
      response.addKvs(pair(revision));
    }
    return new Outcome.Answered(response.build());
  }

  private static Outcome compacted(long storeRevision) {
    return new Outcome.Answered(
        CompactionResponse.newBuilder().setHeader(header(storeRevision)).build());
  }

  private static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }
}
