package process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.Etcdctl;

/// `etcdctl check perf`, which lasts a minute: 50 clients make 150 writes a second. Its verdicts on
/// speed depend on the tests that run beside it, so they are left to `ops/bench --check-perf`.
@Tag("process")
@Tag("long")
final class EtcdctlPerfTest {

  @RegisterExtension static final Cluster sampo = Cluster.of(1);

  @BeforeAll
  static void needsEtcdctl() {
    Etcdctl.assumeInstalled();
  }

  @Test
  void noWriteOfTheCheckFailsAndNoKeyStays() {
    var etcdctl = new Etcdctl(sampo.endpoints());
    String withoutProgress = etcdctl.run("", "check", "perf").out().replaceAll("\r[^\n]*\n", "");
    // Failed writes would add lines before these.
    assertThat(withoutProgress)
        .matches(".*Throughput .* [1-9]\\d* writes/s\n.*Slowest .*\n.*Stddev .*\n(PASS|FAIL)\n");
    assertThat(etcdctl.lines("get", "", "--prefix", "--keys-only")).isEmpty();
  }
}
