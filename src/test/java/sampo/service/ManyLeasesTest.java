package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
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

/// Tests and measures the expiry of many leases at the same time. `-Dleases=100000` sets their
/// number. `DeadlinesTest` has the same rules with fewer leases.
@Tag("long")
final class ManyLeasesTest {

  private static final int LEASES = Integer.getInteger("leases", 20_000);
  private static final int SECONDS = 20;

  private final Caller caller = Caller.inside(Runnable::run);

  @Test
  void putsContinueWhileThousandsOfLeasesExpire() throws Exception {
    try (var member = JvmMember.startInRealTime()) {
      long began = System.nanoTime();
      grantAll(member);
      System.out.printf("figure: %,d leases with a key each granted in %s%n", LEASES, since(began));
      assertThat(count(member)).isEqualTo(LEASES);
      Awaitility.await("the first end")
          .pollInterval(Duration.ofMillis(10))
          .atMost(Duration.ofMinutes(3))
          .until(() -> count(member) < LEASES);
      long first = System.nanoTime();
      List<Long> puts = new ArrayList<>();
      while (count(member) > 0) {
        long put = System.nanoTime();
        member.kv().put(put("other", 0)).get(60, TimeUnit.SECONDS);
        puts.add(System.nanoTime() - put);
      }
      puts.sort(Long::compare);
      System.out.printf(
          "figure: %,d leases ended within %s; %,d puts meanwhile, the slowest %s, the median %s%n",
          LEASES,
          since(first),
          puts.size(),
          Duration.ofNanos(puts.getLast()),
          Duration.ofNanos(puts.get(puts.size() / 2)));
    }
  }

  private void grantAll(JvmMember member) throws Exception {
    var leases = member.leases();
    var kv = member.kv();
    List<CompletableFuture<?>> inFlight = new ArrayList<>();
    for (int id = 1; id <= LEASES; id++) {
      var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(SECONDS).build();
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

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).truncatedTo(ChronoUnit.MILLIS);
  }
}
