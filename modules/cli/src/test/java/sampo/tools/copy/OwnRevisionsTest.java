package sampo.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class OwnRevisionsTest {

  private static OwnRevisions with(long base, long... written) {
    var own = new OwnRevisions(base);
    LongStream.of(written).forEach(own::add);
    return own;
  }

  private static LongStream contained(OwnRevisions own) {
    return LongStream.range(0, 20).filter(own::contains);
  }

  @Test
  void revisionsOfOthersAreGaps() {
    var own = with(5, 6, 7, 10, 12);
    assertThat(contained(own)).containsExactly(6L, 7L, 10L, 12L);
    var json = new JsonObject();
    own.addTo(json);
    assertThat(contained(OwnRevisions.parse(json))).containsExactly(6L, 7L, 10L, 12L);
  }

  /// With too many gaps, own revisions count as those of others, and never the other way round.
  @Test
  void manyGapsNeedLittleSpace() {
    int writes = 3 * OwnRevisions.MAX_GAPS;
    var own = with(0, LongStream.rangeClosed(1, writes).map(i -> 2 * i).toArray());
    assertThat(LongStream.range(0, 2L * writes).filter(own::contains))
        .allMatch(revision -> revision % 2 == 0)
        .hasSizeGreaterThan(OwnRevisions.MAX_GAPS - 2);
    var json = new JsonObject();
    own.addTo(json);
    assertThat(json.getAsJsonArray("gaps").size()).isLessThanOrEqualTo(2 * OwnRevisions.MAX_GAPS);
  }
}
