package sampo.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two hosts count as one machine only if their addresses leave no doubt.
final class AddedUrlTest {

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 10.0.0.1, true",
    "10.0.0.1 fd00::1, 10.0.0.1, true",
    "10.0.0.1 10.0.0.2, 10.0.0.1, false",
    "10.0.0.1, 10.0.0.2, false",
    "10.0.0.1, fd00::1, false",
    "'', '', false"
  })
  void onlyASingleSharedAddressIsOneMachine(String some, String others, boolean isOne) {
    assertThat(AddedUrl.areOne(addresses(some), addresses(others))).isEqualTo(isOne);
  }

  private static List<InetAddress> addresses(String text) {
    return Stream.of(text.split(" "))
        .filter(one -> !one.isEmpty())
        .map(InetAddress::ofLiteral)
        .toList();
  }
}
