package sampo.service.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.service.space.CompactionRule.Decision;
import sampo.service.space.CompactionRule.Evidence;
import sampo.service.space.CompactionRule.Expire;
import sampo.service.space.CompactionRule.Files;
import sampo.service.space.CompactionRule.GiveBack;
import sampo.service.space.CompactionRule.Keep;
import sampo.service.space.CompactionRule.Limit;
import sampo.service.space.CompactionRule.MakeRoom;
import sampo.service.space.CompactionRule.Mandate;
import sampo.service.space.CompactionRule.Revisions;
import sampo.service.space.CompactionRule.Use;
import sampo.service.space.CompactionRule.Writes;

/// The properties of the rule, for random evidence. All revisions have the same size.
final class CompactionRuleTest {

  private static final int SEEDS = 20_000;
  private static final long NEWEST = 100_000;
  private static final double MARGIN = 0.03;
  private static final double MARGIN_WITHOUT_THE_FLAG = 0.1;

  private static Evidence evidence(SplittableRandom random, double margin) {
    long compacted = revision(random, NEWEST / 2);
    long expired = revision(random, NEWEST);
    long restorable = random.nextBoolean() ? NEWEST : revision(random, NEWEST);
    var revisions =
        new Revisions(
            compacted,
            revision(random, expired + 1),
            expired,
            random.nextBoolean() ? expired : Math.max(expired, revision(random, NEWEST)),
            revision(random, NEWEST),
            restorable,
            NEWEST);
    return new Evidence(
        oneOf(random, Mandate.values()),
        random.nextBoolean(),
        random.nextInt(4) == 0,
        oneOf(random, Writes.values()),
        revisions,
        Stream.of(Limit.values()).map(limit -> new Use(limit, fill(random), margin)).toList(),
        oneOf(random, Files.values()),
        (_, share) -> Math.min(NEWEST, compacted + (long) Math.ceil(share * (NEWEST - compacted))));
  }

  private static long revision(SplittableRandom random, long bound) {
    return random.nextInt(3) == 0 ? 0 : random.nextLong(bound);
  }

  private static <T> T oneOf(SplittableRandom random, T[] values) {
    return values[random.nextInt(values.length)];
  }

  private static Fill fill(SplittableRandom random) {
    double used = random.nextBoolean() ? random.nextDouble() : random.nextDouble(0.93, 1.05);
    return new Fill(used, used * Math.sqrt(random.nextDouble()));
  }

  /// Checks a property wherever it applies, and that it applies often.
  private static void forAll(
      BiPredicate<Evidence, Decision> applies, BiConsumer<Evidence, Decision> property) {
    forAll(MARGIN, applies, property);
  }

  private static void forAll(
      double margin,
      BiPredicate<Evidence, Decision> applies,
      BiConsumer<Evidence, Decision> property) {
    int applied = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Evidence evidence = evidence(new SplittableRandom(seed), margin);
      Decision decision = CompactionRule.decide(evidence);
      if (applies.test(evidence, decision)) {
        applied++;
        try {
          property.accept(evidence, decision);
        } catch (AssertionError violated) {
          throw new AssertionError(
              "seed %d: %s for %s".formatted(seed, decision, evidence), violated);
        }
      }
    }
    assertThat(applied).isGreaterThan(50);
  }

  /// 0 for no compaction.
  private static long target(Decision decision) {
    return switch (decision) {
      case Keep _, GiveBack _ -> 0;
      case Expire(long revision) -> revision;
      case MakeRoom room -> room.revision();
    };
  }

  private static Fill reason(Evidence evidence, Decision decision) {
    assertThat(decision).isInstanceOf(MakeRoom.class);
    return evidence.uses().get(((MakeRoom) decision).limit().ordinal()).fill();
  }

  @Test
  void onlyWritesThatAreAboutToNeedTheRoomPassTheRetentionOrTheArchive() {
    forAll(
        (e, d) -> target(d) > Math.min(e.revisions().expired(), e.revisions().restorable()),
        (e, d) -> {
          assertThat(e.writes()).isNotEqualTo(Writes.IDLE);
          assertThat(reason(e, d).used()).isGreaterThanOrEqualTo(1 - MARGIN);
          var room = (MakeRoom) d;
          assertThat(room.isYoung()).isEqualTo(target(d) > e.revisions().expired());
          assertThat(room.isUnarchived()).isEqualTo(target(d) > e.revisions().restorable());
        });
  }

  @Test
  void theNewestRevisionsGoOnlyForAWriteThatDoesNotFit() {
    forAll(
        (e, d) -> target(d) > Math.max(e.revisions().dated(), e.revisions().settled()),
        (e, d) -> assertThat(reason(e, d).used()).isGreaterThanOrEqualTo(1));
  }

  @Test
  void historyThatNeitherHasExpiredNorIsArchivedGoesLast() {
    forAll(
        (e, d) -> target(d) > Math.max(e.revisions().dated(), e.revisions().restorable()),
        (e, _) -> {
          assertThat(e.writes()).isEqualTo(Writes.OVERDUE);
          assertThat(e.revisions().restorable()).isLessThanOrEqualTo(e.revisions().compacted());
        });
  }

  @Test
  void withoutTheFlagOnlyAStoppedKubernetesPassesTheRetention() {
    forAll(
        (e, d) -> e.mandate() != Mandate.PROTECTION && target(d) > e.revisions().dated(),
        (e, d) -> {
          assertThat(e.mandate()).isEqualTo(Mandate.KUBERNETES);
          assertThat(reason(e, d).used()).isGreaterThanOrEqualTo(1);
          assertThat(e.isAlarmed() || ((MakeRoom) d).limit() == Limit.DISK).isTrue();
        });
    forAll(
        (_, d) -> d instanceof GiveBack,
        (e, _) -> assertThat(e.mandate()).isNotEqualTo(Mandate.NONE));
  }

  @Test
  void whatOnlyAWallClockCallsExpiredGoesOnlyForTheLastOfTheRoom() {
    forAll(
        MARGIN_WITHOUT_THE_FLAG,
        (e, d) -> e.mandate() == Mandate.NONE && target(d) > e.revisions().expired(),
        (e, d) ->
            assertThat(
                    reason(e, d).used() >= 0.97
                        || e.isAlarmed()
                        || ((MakeRoom) d).limit() == Limit.DISK)
                .isTrue());
  }

  @Test
  void aCompactionForWritesFreesAtMostTwoMarginsAndLeavesHistory() {
    forAll(
        (e, d) -> target(d) > Math.min(e.revisions().expired(), e.revisions().restorable()),
        (e, d) -> {
          Fill fill = reason(e, d);
          double kept = (double) (NEWEST - target(d)) / (NEWEST - e.revisions().compacted());
          double used = fill.current() + kept * (fill.used() - fill.current());
          assertThat(used).isGreaterThan(1 - 2 * MARGIN - 1e-4);
          assertThat(kept).isPositive();
        });
  }

  @Test
  void nothingGoesForRoomThatNoCompactionCanMake() {
    forAll(
        (_, d) -> d instanceof MakeRoom,
        (e, d) -> {
          assertThat(target(d)).isBetween(e.revisions().compacted() + 1, NEWEST);
          assertThat(reason(e, d).current()).isLessThan(1);
          assertThat(e.uses())
              .allMatch(use -> use.limit() == Limit.DISK || use.fill().current() < 1);
          assertThat(((MakeRoom) d).limit() != Limit.DISK || e.files() == Files.RETURNED).isTrue();
        });
  }

  @Test
  void overdueWritesGetRoomAtEachLimitIfTheKeysFit() {
    for (Limit limit : Limit.values()) {
      forAll(
          (e, _) ->
              e.writes() == Writes.OVERDUE
                  && e.uses().get(limit.ordinal()).fill().used() >= 1
                  && e.uses().stream()
                      .allMatch(use ->
                          use.fill().current() < 0.99
                              || (use.limit() == Limit.DISK && limit != Limit.DISK))
                  && mayAct(e, limit),
          (_, d) -> assertThat(d).isNotInstanceOf(Keep.class));
    }
  }

  private static boolean mayAct(Evidence evidence, Limit limit) {
    return evidence.isAlarmed() || limit == Limit.DISK
        ? List.of(Mandate.KUBERNETES, Mandate.PROTECTION).contains(evidence.mandate())
        : evidence.mandate() == Mandate.PROTECTION;
  }

  @Test
  void theLeaderCompactsWhatIsDueAndArchived() {
    forAll(
        (e, _) ->
            e.isLeader()
                && e.revisions().due() > e.revisions().compacted()
                && e.revisions().restorable() >= e.revisions().due(),
        (e, d) -> assertThat(d).isEqualTo(new Expire(e.revisions().due())));
  }
}
