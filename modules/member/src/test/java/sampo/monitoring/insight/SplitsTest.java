package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.raft.Lineage;
import sampo.raft.Recovered;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// The reports of members show two histories if there are two, and only then.
final class SplitsTest {

  private static final Lineage FOUNDED = write(Lineage.NONE, 2, 1, 11);
  private static final Proposal FORCE =
      Proposal.newBuilder()
          .setMemberChange(MemberChange.newBuilder().setKind(MemberChange.Kind.FORCE))
          .build();

  private static Lineage write(Lineage before, long index, long term, long random) {
    var proposal = Proposal.newBuilder().setProposerLife(random).setAppendTime(1000 * index);
    return before.after(index, term, proposal.build(), index);
  }

  /// A member of three. Each leader has a term of its own.
  private static Health member(
      int number, @Nullable String leader, Lineage lineage, String... diverged) {
    long index = lineage.recorded();
    return new Health(
        "m" + number,
        "" + number,
        "c",
        "3.7",
        "0.5.0",
        0,
        leader == null ? 0 : Long.parseLong(leader),
        leader,
        index,
        index,
        Map.of("1", "m1", "2", "m2", "3", "m3"),
        List.of("1", "2", "3"),
        List.of(),
        Map.of(),
        List.of(),
        null,
        null,
        DataIdentity.of(lineage, index, List.of(diverged)),
        Map.of(),
        null,
        null);
  }

  private static List<Finding> findings(Map<String, Silence> silent, Health... members) {
    var answers = Stream.of(members).map(each -> new ClusterDiagnosis.Answer(each, 0)).toList();
    return ClusterDiagnosis.result(answers, silent, false).findings();
  }

  private static List<String> ids(Health... members) {
    return findings(Map.of(), members).stream().map(Finding::id).toList();
  }

  @Test
  void aSurvivorThatFollowsAnotherFoundationIsNamed() {
    var other = write(Lineage.NONE, 2, 1, 12);
    assertThat(
            findings(
                Map.of(), member(1, "1", other), member(2, "1", other), member(3, "1", FOUNDED)))
        .singleElement()
        .asString()
        .contains(Splits.HISTORIES, "critical", "the data of m3 (timeline", "delete nothing")
        .contains("=auto and an --initial-cluster that names all members");
  }

  @Test
  void copiesThatHaveGoneOnSeparatelyAreTwoHistories() {
    assertThat(
            ids(member(1, "1", write(FOUNDED, 9, 2, 12)), member(2, "2", write(FOUNDED, 7, 3, 13))))
        .containsExactly(Splits.HISTORIES);
  }

  @Test
  void aRejectedMemberIsNotSaidToBeDown() {
    var silent = Map.of("m3", new Silence("3", Silence.Kind.NO_RESPONSE, ""));
    assertThat(findings(silent, member(1, "1", FOUNDED, "3"), member(2, "1", FOUNDED)))
        .extracting(Finding::id)
        .containsExactly(Splits.HISTORIES);
  }

  @Test
  void upgradesRollbacksAndLagAreOneHistory() {
    var current = write(write(FOUNDED, 10, 2, 12), 20, 3, 13);
    var upgraded = write(Lineage.NONE, 25, 3, 14);
    var rolledBack = write(FOUNDED, 25, 3, 14);
    for (var other : List.of(Lineage.NONE, FOUNDED, upgraded, rolledBack)) {
      assertThat(ids(member(1, "1", current), member(2, "1", other), member(3, null, other)))
          .isEmpty();
    }
  }

  @Test
  void theReplayOfAContinuationIsOneHistory() {
    for (var survivor : List.of(FOUNDED, write(Lineage.NONE, 5, 1, 14))) {
      var continued = write(survivor.after(9, 1, FORCE, 9), 11, 2, 12);
      for (var replayed : List.of(FOUNDED, FOUNDED.after(9, 1, FORCE, 9))) {
        assertThat(ids(member(1, "1", continued), member(2, "1", replayed))).isEmpty();
      }
    }
  }

  @Test
  void theRecoveryFromALostQuorumHasRealValues() {
    var gone = Silence.Kind.NOT_RUNNING;
    var silent = Map.of("m2", new Silence("2", gone, ""), "m3", new Silence("3", gone, ""));
    assertThat(findings(silent, member(1, null, FOUNDED)).getFirst().text())
        .contains("--continue-from=m1@c ");
  }

  @Test
  void aMemberThatHasNeverHadDataIsNoSurvivor() {
    var gone = Silence.Kind.NOT_RUNNING;
    var silent = Map.of("m2", new Silence("2", gone, ""), "m3", new Silence("3", gone, ""));
    assertThat(findings(silent, member(1, null, Lineage.NONE)).getFirst().text())
        .contains("1 of 3 voters can vote")
        .doesNotContain("--continue-from");
  }

  /// Sampo 0.4 reads the bytes before the record, and writes only those.
  @Test
  void theRecordOfARecoveryOutlivesElectionsAndFollowsTheReleasedBytes() throws IOException {
    var recovered = new Recovered(Recovered.Kind.AUTOMATIC_RESTORE, 7, 1000);
    var lineage = write(write(FOUNDED.child(12, 7).with(recovered), 2, 1, 12), 9, 2, 13);
    var released = lineage.with(null).toBytes();
    assertThat(lineage.toBytes().startsWith(released)).isTrue();
    assertThat(LastRecovery.of(Lineage.of(lineage.toBytes())))
        .contains(new LastRecovery(recovered, 2000));
    assertThat(LastRecovery.of(Lineage.of(released)).orElseThrow().text())
        .endsWith("restored at 1970-01-01T00:00:02Z to the state of an unknown time (revision 7).");
    assertThat(LastRecovery.of(FOUNDED)).isEmpty();
  }
}
