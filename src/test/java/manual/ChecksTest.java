package manual;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The operator pastes no command for a state that has only just appeared, such as the single
/// member of a cluster that was continued a second ago.
final class ChecksTest {

  private static final String FINDINGS =
      """
      WARNING  the cluster: The cluster has one member. (single-member)
          sampo init m2=HOST2
      WARNING  https://10.0.0.2:2379: no answer (Connection refused). (endpoint-unknown)
      INFO  m1: The cluster was continued. (recovered)
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          single-member, endpoint-unknown                               | true
          no member answers at https://10.0.0.1:2379                    | false
          single-member                                                 | false
          member-down;Waiting: single-member, endpoint-unknown          | false
          """)
  void findingsMustHaveLastedForTheWholeWait(String awaited, boolean hasLasted) {
    String output = "Waiting: " + awaited.replace(';', '\n') + "\n" + FINDINGS;
    assertThat(Checks.hasAwaitedItsFindings(output)).isEqualTo(hasLasted);
  }
}
