package sampo.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import sampo.cli.process.StopSignals;
import sampo.cli.server.MemoryLimit;

/// The name, the signals and the limits of a process. `src/test/sh/etcd` tries it with real
/// processes.
final class ProcessTest {

  private static byte[] arguments(String... words) {
    return (String.join("\0", words) + "\0").getBytes(ISO_8859_1);
  }

  @Test
  void theArgumentsAreThoseOfAnEtcd() {
    byte[] old = arguments("etcd", "-Xmx1g", "sampo.cli.Main", "etcd", "--name", "ä b", "");
    byte[] changed = ProcessName.arguments(old, "etcd", 1);
    assertThat(changed).hasSameSizeAs(old).startsWith(arguments("etcd", "--name", "ä b", ""));
    assertThat(new String(changed, ISO_8859_1).replace("\0", "")).isEqualTo("etcd--nameä b");
  }

  @Test
  void aProxyKeepsTheNameOfItsCommand() {
    byte[] old = arguments("/usr/bin/etcd", "sampo.cli.Main", "gateway", "start");
    assertThat(ProcessName.arguments(old, "/usr/bin/etcd", 0))
        .startsWith(arguments("/usr/bin/etcd", "gateway", "start"));
  }

  @Test
  void argumentsThatAreNotUnderstoodStay() {
    assertThatThrownBy(() -> ProcessName.arguments(arguments("etcd", "--name"), "etcd", 1))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theIgnoredSignalsAreFoundInTheStatus() {
    assertThat(StopSignals.ignored("Name:\tetcd\nSigBlk:\t01\nSigIgn:\t0000000000000006\n"))
        .isEqualTo(6);
    assertThat(StopSignals.ignored("Name:\tetcd\n")).isZero();
  }

  @Test
  void theSignalsOfAProfilerAndOfTheJdkKeepTheirHandlers() {
    assertThat(StopSignals.toIgnore("SigCgt:\t2000000004000000\n"))
        .contains(10, 61, 63)
        .doesNotContain(27, 62);
  }

  @Test
  void theLogNamesALimitOfMemoryThatTheHeapExceeds() {
    assertThat(MemoryLimit.note(512, 512, "512m")).contains("512 MiB", "752 MiB", "SAMPO_HEAP");
    assertThat(MemoryLimit.note(256, 96, null)).contains("256 MiB", "336 MiB", "raise the limit");
    assertThatThrownBy(() -> MemoryLimit.note(200, 96, null))
        .hasMessageContainingAll("at least 256 MiB", "only 200 MiB");
    assertThat(MemoryLimit.note(512, 272, null)).contains("272 MiB", "512 MiB", "SAMPO_HEAP");
    assertThat(MemoryLimit.note(512, 272, "272m")).isNull();
    assertThat(MemoryLimit.note(8192, 512, null)).isNull();
    assertThat(MemoryLimit.note(0, 512, null)).isNull();
  }
}
