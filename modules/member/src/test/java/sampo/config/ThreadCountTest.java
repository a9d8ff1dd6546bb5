package sampo.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The numbers of threads for connections, bulk reads, passwords and handshakes.
final class ThreadCountTest {

  private static List<Integer> counts(Config file, int cpus) {
    return Arrays.stream(ThreadCount.values()).map(pool -> pool.in(file, cpus)).toList();
  }

  private static Config with(String setting) {
    return ConfigFactory.parseString(setting).withFallback(ApplicationConf.load());
  }

  @Test
  void byDefaultTheyFollowTheCpus() {
    var defaults = ApplicationConf.load();

    assertThat(counts(defaults, 1)).containsExactly(1, 2, 2, 1);
    assertThat(counts(defaults, 2)).containsExactly(1, 2, 2, 1);
    assertThat(counts(defaults, 4)).containsExactly(2, 2, 2, 1);
    assertThat(counts(defaults, 16)).containsExactly(8, 8, 4, 4);
    assertThat(counts(defaults, 192)).containsExactly(8, 8, 8, 8);
  }

  /// A system property is a string.
  @Test
  void aNumberIsTakenAsItIs() {
    var file = with("sampo.limits { connection-threads = 24, bulk-read-threads = \"1\" }");

    assertThat(counts(file, 16)).containsExactly(24, 1, 4, 4);
  }

  @Test
  void anotherWordIsRejectedWithTheNameOfTheSetting() {
    assertThatThrownBy(() -> counts(with("sampo.auth.password-threads = many"), 2))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("sampo.auth.password-threads");
  }
}
