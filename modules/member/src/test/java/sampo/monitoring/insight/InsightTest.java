package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.monitoring.audit.AuditLog;
import sampo.monitoring.audit.AuditSettings;
import sampo.monitoring.audit.AuditedRequest;

/// `sampo.insight.count-requests` and the audit log do not depend on each other.
final class InsightTest {

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 0"})
  void aRequestIsRecordedWhetherItCountsOrNot(boolean counts, int prefixes, @TempDir Path folder) {
    var settings =
        new AuditSettings(folder.resolve("audit"), true, true, Set.of(), List.of(), 1 << 20, 1);
    var audit = AuditLog.open(settings, "m1");
    var insight = Insight.of(counts, () -> true, audit);
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("orders/7")).build();
    var audited = AuditedRequest.put(put.getKey());

    assertThat(insight.isOn()).isTrue();
    insight
        .begin("Put", put, audited, Trace.Client.of(null, ""), 10, System.nanoTime(), false)
        .ended(PutResponse.getDefaultInstance(), Trace.OK, 10);
    audit.close();

    assertThat(audit.recorded()).isEqualTo(1);
    assertThat(insight.prefixes(Map.of())).hasSize(prefixes);
  }

  @Test
  void withoutBothNoRequestIsObserved() {
    assertThat(Insight.of(false, () -> true, AuditLog.off()).isOn()).isFalse();
  }
}
