package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.etcd.KeyRange;

/// The load of keys is counted by what keys of one kind begin with.
final class KeyPrefixTest {

  @ParameterizedTest
  @CsvSource({
    "/registry/pods/default/web-1, /registry/pods/",
    "/registry/pods/, /registry/pods/",
    "/config, /config",
    "orders/7, orders/",
    "orders/7/items/3, orders/7/",
    "user:17:name, user:",
    "key00001234, key",
    "greeting, greeting",
    "käyttäjä:1, käyttäjä:",
    "äö7, äö",
    "사용자_17, 사용자_",
    "пользователь, пользователь",
    "😀-1, 😀-",
    "17, ''"
  })
  void aKeyCountsForItsKind(String key, String prefix) {
    assertThat(KeyPrefix.of(text(key)).toStringUtf8()).isEqualTo(prefix);
  }

  @Test
  void keysThatAreNoTextCountTogether() {
    assertThat(KeyPrefix.of(ByteString.copyFrom(new byte[] {0, 0, 7, 1}))).isEmpty();
    assertThat(KeyPrefix.of(ByteString.copyFrom(new byte[] {'a', -1, -2, ':', 'b'}))).isEmpty();
    assertThat(KeyPrefix.of(ByteString.EMPTY)).isEmpty();
  }

  @Test
  void noCharacterIsCutInTwo() {
    assertThat(KeyPrefix.of(KeyPrefix.copy(text("키".repeat(100))))).isEqualTo(text("키".repeat(85)));
    assertThat(KeyPrefix.common(text("pää"), text("päö"))).isEqualTo(text("pä"));
    assertThat(KeyPrefix.common(text("pää"), KeyRange.endOfPrefix(text("pää"))))
        .isEqualTo(text("pää"));
  }

  @Test
  void aRangeCountsForWhatAllItsKeysBeginWith() {
    var pods = text("/registry/pods/");
    assertThat(KeyPrefix.common(pods, KeyRange.endOfPrefix(pods))).isEqualTo(pods);
    assertThat(KeyPrefix.common(text("/a/1"), text("/a/7"))).isEqualTo(text("/a/"));
    assertThat(KeyPrefix.common(text("a"), KeyRange.ZERO_BYTE)).isEmpty();
    assertThat(KeyPrefix.common(text("a"), text("z"))).isEmpty();
  }

  private static ByteString text(String key) {
    return ByteString.copyFromUtf8(key);
  }
}
