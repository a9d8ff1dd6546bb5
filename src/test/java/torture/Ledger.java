package torture;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import process.fixture.Member;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;

/// Writers that replace the keys of a store all the time, in such a way that the right content of
/// any copy of the store is known.
///
/// Write number n of a writer is one transaction, which is retried until it is acknowledged:
///
/// 1. It compares the version of the writer's counter with n - 1, so it takes effect once. A lower
///    version means that an acknowledged write is lost.
/// 2. It puts the counter and the key n, and deletes the key n - [#window] unless that one stays.
///
/// So the version of the counter determines all keys and values of a writer. No key is written
/// twice, so nothing hides a deleted key that has returned.
final class Ledger implements Nemesis.Clients {

  private static final int WRITERS = 4;

  /// With every second value of 320 KB on average, these are about 39 MB of all writers.
  private static final int LARGE_WINDOW = 60;

  private static final int SMALL_WINDOW = 8;

  private static final int LARGE_BYTES = 640_000;
  private static final int SMALL_BYTES = 1000;
  private static final int WRITES_PER_COMPACTION = 25;
  private static final Duration INTERVAL = Duration.ofMillis(400);
  private static final Duration BACKOFF = Duration.ofMillis(50);
  private static final int DEADLINE_SECONDS = 10;

  private final List<Member> members;
  private final String counters;
  private final boolean compacts;

  /// The number of a writer's newest keys that exist.
  private final int window;

  private final ByteString randomBytes;
  private final AtomicLongArray acknowledged = new AtomicLongArray(WRITERS);
  private final AtomicLong revision = new AtomicLong();
  private final List<String> violations = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final SpaceReturns spaceReturns = new SpaceReturns();
  private volatile boolean hurries;
  private volatile boolean isStopped;
  private int checks;

  /// @param members the current members, which may change
  /// @param counters the prefix of the counters
  Ledger(List<Member> members, String counters, TortureOptions options) {
    this.members = members;
    this.counters = counters;
    this.compacts = options.cuts > 0; // otherwise the probe compacts
    this.window = options.large ? LARGE_WINDOW : SMALL_WINDOW;
    byte[] bytes = new byte[2 * LARGE_BYTES];
    new Random(options.seed).nextBytes(bytes);
    this.randomBytes = ByteString.copyFrom(bytes);
  }

  /// Starts the writers, and waits until the store has its full size, and the logs have lost their
  /// first entries.
  void fill() throws InterruptedException {
    IntStream.range(0, WRITERS).forEach(writer -> threads.execute(() -> write(writer)));
    threads.execute(this::observe);
    hurry(true);
    if (!Nemesis.await(Nemesis.TIMEOUT, () -> writes() >= WRITERS * LARGE_WINDOW)) {
      violations.add("only " + writes() + " writes succeed without a fault");
    }
    hurry(false);
  }

  /// Lets the writers write as fast as they can, or leave the CPUs to members that start.
  void hurry(boolean asFastAsPossible) {
    hurries = asFastAsPossible;
  }

  SpaceReturns spaceReturns() {
    return spaceReturns;
  }

  private void observe() {
    while (!isStopped) {
      members.forEach(spaceReturns::observe);
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
  }

  private void write(int writer) {
    long compactable = 0;
    for (int attempt = writer; !isStopped && violations.isEmpty(); ) {
      long number = acknowledged.get(writer) + 1;
      Member member = members.get(attempt % members.size());
      try {
        acknowledge(writer, number, kv(member).txn(transaction(writer, number)));
        if (compacts && writer == 0 && number % WRITES_PER_COMPACTION == 0) {
          compact(member, compactable);
          compactable = revision.get();
        }
        for (int i = 0; i < INTERVAL.dividedBy(BACKOFF) && !hurries; i++) {
          LockSupport.parkNanos(BACKOFF.toNanos());
        }
      } catch (StatusRuntimeException failed) {
        attempt++;
        LockSupport.parkNanos(BACKOFF.toNanos());
      }
    }
  }

  private void acknowledge(int writer, long number, TxnResponse response) {
    long version =
        response.getSucceeded() ? number : version(response.getResponses(0).getResponseRange());
    if (version == number) {
      revision.accumulateAndGet(response.getHeader().getRevision(), Math::max);
      acknowledged.set(writer, number);
    } else {
      violations.add(lost("the cluster", writer, number - 1, version));
    }
  }

  private static String lost(Object store, int writer, long acknowledged, long kept) {
    return "acknowledged writes are lost: %s has %d of the %d of writer %d"
        .formatted(store, kept, acknowledged, writer);
  }

  /// Compacts all revisions before the last write, and waits until their rows are deleted.
  void compactAll(Member member) {
    compact(member, revision.get());
  }

  private static void compact(Member member, long upTo) {
    try {
      var _ =
          kv(member)
              .compact(CompactionRequest.newBuilder().setRevision(upTo).setPhysical(true).build());
    } catch (StatusRuntimeException compactedOrDown) {
      // The next compaction includes this one.
    }
  }

  private static KVGrpc.KVBlockingStub kv(Member member) {
    return KVGrpc.newBlockingStub(member.channel())
        .withMaxInboundMessageSize(Integer.MAX_VALUE)
        .withDeadlineAfter(DEADLINE_SECONDS, SECONDS);
  }

  private TxnRequest transaction(int writer, long number) {
    var put = PutRequest.newBuilder().setKey(key(writer, number)).setValue(value(writer, number));
    var txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(counter(writer))
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setVersion(number - 1))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(counter(writer))))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addFailure(readCounter(writer));
    if (number > window && !stays(number - window)) {
      var old = DeleteRangeRequest.newBuilder().setKey(key(writer, number - window));
      txn.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(old));
    }
    return txn.build();
  }

  /// Some small keys are never deleted, so that compactions of old files have rows to keep.
  private static boolean stays(long number) {
    return number % 8 == 1;
  }

  private ByteString counter(int writer) {
    return ByteString.copyFromUtf8(counters + writer);
  }

  private RequestOp readCounter(int writer) {
    return RequestOp.newBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(counter(writer)))
        .build();
  }

  private static long version(RangeResponse counter) {
    return counter.getKvsCount() == 0 ? 0 : counter.getKvs(0).getVersion();
  }

  private static ByteString prefix(int writer) {
    return ByteString.copyFromUtf8("ledger/" + writer + "/");
  }

  private static ByteString key(int writer, long number) {
    return prefix(writer).concat(ByteString.copyFromUtf8(Long.toString(1_000_000_000 + number)));
  }

  private ByteString value(int writer, long number) {
    var random = new SplittableRandom(number * WRITERS + writer);
    int from = random.nextInt(LARGE_BYTES);
    return randomBytes.substring(
        from, from + random.nextInt(number % 2 == 0 ? LARGE_BYTES : SMALL_BYTES));
  }

  /// The number of acknowledged writes of each writer.
  List<Long> acknowledged() {
    return IntStream.range(0, WRITERS).mapToObj(acknowledged::get).toList();
  }

  private long writes() {
    return acknowledged().stream().mapToLong(Long::longValue).sum();
  }

  @Override
  public BooleanSupplier nextWrite() {
    long before = writes();
    return () -> writes() > before;
  }

  @Override
  public List<String> violations() {
    return violations;
  }

  /// Compares all keys of each member, and the values of one writer in turn.
  @Override
  public void check() throws InterruptedException {
    if (writes() > 0) {
      for (Member member : members) {
        check(member, acknowledged(), List.of(checks % WRITERS));
      }
      checks++;
    }
  }

  /// Compares all keys and values of a member, which may be that of another cluster.
  ///
  /// @param atLeast the writes that it must have, from [#acknowledged]
  void checkAll(Member member, List<Long> atLeast) throws InterruptedException {
    check(member, atLeast, IntStream.range(0, WRITERS).boxed().toList());
  }

  private void check(Member member, List<Long> atLeast, List<Integer> withValues)
      throws InterruptedException {
    for (int i = 0; i < WRITERS && violations.isEmpty(); i++) {
      int writer = i;
      BooleanSupplier isRead =
          () -> read(member, writer, atLeast.get(writer), withValues.contains(writer));
      if (!Nemesis.await(Nemesis.TIMEOUT, () -> !member.isRunning() || isRead.getAsBoolean())
          || !member.isRunning()) {
        violations.add(member + " cannot be read: " + member.lastLogLines());
      }
    }
  }

  /// @return whether the member has responded
  private boolean read(Member member, int writer, long atLeast, boolean withValues) {
    var keys =
        RangeRequest.newBuilder()
            .setKey(prefix(writer))
            .setRangeEnd(KeyRange.endOfPrefix(prefix(writer)))
            .setKeysOnly(!withValues);
    var both =
        TxnRequest.newBuilder()
            .addSuccess(readCounter(writer))
            .addSuccess(RequestOp.newBuilder().setRequestRange(keys));
    TxnResponse response;
    try {
      response = kv(member).txn(both.build());
    } catch (StatusRuntimeException failed) {
      member.channel().resetConnectBackoff();
      return false;
    }
    long writes = version(response.getResponses(0).getResponseRange());
    if (writes < atLeast) {
      violations.add(lost(member, writer, atLeast, writes));
    }
    List<KeyValue> found = response.getResponses(1).getResponseRange().getKvsList();
    long[] expected =
        LongStream.rangeClosed(1, writes).filter(n -> n > writes - window || stays(n)).toArray();
    for (int i = 0; i < Math.max(found.size(), expected.length); i++) {
      if (i >= found.size()
          || i >= expected.length
          || !found.get(i).getKey().equals(key(writer, expected[i]))
          || (withValues && !found.get(i).getValue().equals(value(writer, expected[i])))) {
        violations.add(
            "%s has wrong keys or values of writer %d after %d writes: %s in the place of %s"
                .formatted(
                    member,
                    writer,
                    writes,
                    i < found.size() ? found.get(i).getKey().toStringUtf8() : "nothing",
                    i < expected.length ? key(writer, expected[i]).toStringUtf8() : "nothing"));
        break;
      }
    }
    return true;
  }

  /// Stops the writers.
  ///
  /// @param allServe whether all keys and values of all members are compared then
  /// @return the lines for the summary of a run
  List<String> stop(boolean allServe) throws InterruptedException {
    isStopped = true;
    threads.close();
    var stores = new ArrayList<String>();
    for (Member member : members) {
      if (allServe) {
        checkAll(member, acknowledged());
      }
      member
          .tryStatus()
          .ifPresent(status -> stores.add(status.getDbSizeInUse() / 1_000_000 + " MB"));
    }
    return List.of(
        String.format(
            Locale.ROOT,
            "ledger        %,d acknowledged writes; the members were compared %d times",
            writes(),
            checks),
        "stores        %s in use; %d automatic returns of space were seen"
            .formatted(String.join(", ", stores), spaceReturns.count()));
  }
}
