package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.JvmMember;
import sampo.service.request.Caller;

/// Tests the expiry of many leases at the same time. `-Dleases=100000` sets their number.
/// `DeadlinesTest` has the same rules with fewer leases.
///
/// The member's time stands still during the grants, which can take longer than the TTL.
@Tag("long")
final class ManyLeasesTest {

  private static final int LEASES = Integer.getInteger("leases", 20_000);
  private static final Duration TTL = Duration.ofSeconds(20);

  private final Caller caller = Caller.inside(Runnable::run);

  @Test
  void thousandsOfLeasesExpireAtTheirTtlWhileAClientPuts() throws Exception {
    try (var member = JvmMember.start()) {
      grantAll(member);
      member.time().advance(TTL.minusMillis(1));
      assertThat(count(member)).isEqualTo(LEASES);
      var expiry = CompletableFuture.runAsync(() -> member.time().advance(Duration.ofSeconds(1)));
      Awaitility.await("the first expiry")
          .pollInterval(Duration.ofMillis(10))
          .atMost(Duration.ofMinutes(3))
          .until(() -> expiry.isDone() || count(member) < LEASES);
      do {
        member.kv().put(put("other", 0)).get(60, TimeUnit.SECONDS);
      } while (!expiry.isDone() && count(member) > 0);
      expiry.get(60, TimeUnit.SECONDS);
      assertThat(count(member)).isZero();
    }
  }

  private void grantAll(JvmMember member) throws Exception {
    var leases = member.leases();
    var kv = member.kv();
    List<CompletableFuture<?>> inFlight = new ArrayList<>();
    for (int id = 1; id <= LEASES; id++) {
      var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(TTL.toSeconds()).build();
      inFlight.add(leases.grant(grant, caller));
      inFlight.add(kv.put(put("leased/" + id, id)));
      if (inFlight.size() >= 10_000 || id == LEASES) {
        CompletableFuture.allOf(inFlight.toArray(CompletableFuture[]::new))
            .get(60, TimeUnit.SECONDS);
        inFlight.clear();
      }
    }
  }

  private static PutRequest put(String key, long lease) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build();
  }

  private static long count(JvmMember member) {
    return member
        .context()
        .views()
        .get()
        .range(
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("leased/"))
                .setRangeEnd(ByteString.copyFromUtf8("leased0"))
                .setCountOnly(true)
                .build())
        .getCount();
  }
}
