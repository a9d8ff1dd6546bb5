package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A wrong part would give one member another entry than the others, with the same index and term.
final class PartsTest {

  private final Parts<String> parts = new Parts<>();

  private @Nullable ByteString add(String data, int number) {
    var part = Parts.of(ByteString.copyFromUtf8(data), 2).get(number);
    return parts.add(data, part.data(), part.offset(), data.length());
  }

  @Test
  void partsMayArriveInAnyOrderAndTwice() {
    assertThat(add("abcde", 2)).isNull();
    assertThat(add("abcde", 0)).isNull();
    assertThat(add("abcde", 0)).isNull();
    assertThat(add("abcde", 1)).isEqualTo(ByteString.copyFromUtf8("abcde"));
    assertThat(add("abcde", 1)).isNull();
  }

  @Test
  void partsOfDifferentDataAreNeverJoined() {
    assertThat(add("abcd", 0)).isNull();
    assertThat(add("wxyz", 1)).isNull();
    assertThat(add("wxyz", 0)).isEqualTo(ByteString.copyFromUtf8("wxyz"));
  }
}
