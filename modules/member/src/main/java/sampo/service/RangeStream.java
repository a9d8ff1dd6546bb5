package sampo.service;

import com.google.protobuf.CodedOutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RangeStreamResponse;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.RequestChecks;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.MemberContext;
import sampo.service.request.Permissions;
import sampo.service.request.Pump;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;
import sampo.state.auth.RequestRules;
import sampo.state.mvcc.RangePages;
import sampo.util.threads.Failures;

/// One call of RangeStream (since etcd 3.7), which returns a large range in several chunks. All
/// chunks are read at the same revision.
///
/// 1. Unless the range is serializable, wait for a read index.
/// 2. Check the permissions and select the revision. They are checked again before each chunk.
/// 3. Read and send one chunk after the other, at the speed of the client ([Pump]). The first chunk
///    is small, so that the client receives it early. The others are as large as a request may be,
///    and smaller while clients hold much memory.
///
/// A sort target without an order needs all keys before the first chunk. Such a range is read as by
/// Range, within the memory for large reads, and then sent in chunks.
///
/// The chunks shrink instead of waiting for memory. A client may read its streams in any order, so
/// the one that it reads could wait forever behind the ones that it does not read.
final class RangeStream implements RequestListener<RangeRequest> {

  private static final int FIRST_CHUNK_KEYS = 10;

  private final MemberContext member;
  private final Permissions permissions;
  private final RaftRequests raftRequests;
  private final BiFunction<RangeRequest, Caller, CompletableFuture<RangeResponse>> wholeRange;
  private final Headers headers;
  private final Caller caller;
  private final Pump<RangeStreamResponse> pump;

  /// Completes when the call has ended, which frees the memory of a sorted range.
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private boolean asked;

  RangeStream(
      MemberContext member,
      RaftRequests raftRequests,
      BiFunction<RangeRequest, Caller, CompletableFuture<RangeResponse>> wholeRange,
      ResponseStream<RangeStreamResponse> client,
      Caller caller) {
    this.member = member;
    this.permissions = member.permissions();
    this.raftRequests = raftRequests;
    this.wholeRange = wholeRange;
    this.headers = new Headers(member);
    this.caller = caller;
    this.pump = Pump.counted(client, caller, member, RangeStreamResponse::getSerializedSize);
  }

  @Override
  public void next(RangeRequest request) {
    if (asked) {
      return;
    }
    asked = true;
    try {
      check(request);
    } catch (EtcdException refused) {
      pump.fail(refused);
      return;
    }
    if (needsSorting(request)) {
      sort(request);
      return;
    }
    var begin = new DeferredRead<>(() -> begin(request), caller.thread());
    CompletableFuture<Chunks> begun = begin;
    if (request.getSerializable() && !permissions.isAhead(caller, member.views())) {
      begin.run();
    } else {
      begun = raftRequests.read(begin);
    }
    var _ =
        begun.whenComplete(
            (chunks, failure) -> caller.thread().execute(() -> start(chunks, failure)));
  }

  private Chunks begin(RangeRequest request) {
    Runnable permitted = admit(request);
    return new Chunks(RangePages.of(member.views().get(), request), permitted);
  }

  private Runnable admit(RangeRequest request) {
    return permissions.admitStream(caller, check -> RequestRules.check(check, request));
  }

  private void sort(RangeRequest request) {
    var holder = new Caller(caller.thread(), caller.identity(), ended::thenRun);
    var read = wholeRange.apply(request, holder.from(caller.address()));
    var _ = ended.thenRun(() -> read.cancel(false));
    var _ =
        read.thenApplyAsync(whole -> new SortedChunks(whole, admit(request)), caller.thread())
            .whenCompleteAsync(
                (chunks, failure) -> {
                  start(chunks, failure == null ? null : Failures.cause(failure));
                  if (failure != null) {
                    ended.complete(null);
                  }
                },
                caller.thread());
  }

  private static void check(RangeRequest request) {
    RequestChecks.check(request);
    if (!hasSupportedOrder(request)) {
      throw EtcdError.RANGE_STREAM_SORTED.exception();
    }
    if (request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0) {
      throw EtcdError.RANGE_STREAM_FILTERED.exception();
    }
  }

  /// These are the orders that etcd accepts.
  private static boolean hasSupportedOrder(RangeRequest request) {
    return switch (request.getSortOrder()) {
      case NONE -> true;
      case ASCEND -> request.getSortTarget() == SortTarget.KEY;
      case DESCEND, UNRECOGNIZED -> false;
    };
  }

  private static boolean needsSorting(RangeRequest request) {
    return request.getSortTarget() != SortTarget.KEY
        && !request.getRangeEnd().isEmpty()
        && !request.getCountOnly();
  }

  private long chunkBytes() {
    return Math.min(member.limits().maxRequestBytes(), member.memory().messageBytes());
  }

  private void start(
      Pump.@Nullable Source<RangeStreamResponse> chunks, @Nullable Throwable failure) {
    if (failure != null) {
      pump.fail(failure);
    } else if (chunks != null) {
      pump.start(chunks);
    }
  }

  @Override
  public void halfClosed() {}

  @Override
  public void ready() {
    pump.ready();
  }

  @Override
  public void gone() {
    pump.gone();
    ended.complete(null);
  }

  private final class SortedChunks implements Pump.Source<RangeStreamResponse> {
    private final RangeResponse whole;
    private final Runnable permitted;
    private int sent;
    private boolean isDone;

    SortedChunks(RangeResponse whole, Runnable permitted) {
      this.whole = whole;
      this.permitted = permitted;
    }

    @Override
    public List<RangeStreamResponse> next() {
      if (isDone) {
        return List.of();
      }
      permitted.run();
      int first = sent;
      long room = chunkBytes();
      while (sent < whole.getKvsCount()) {
        room -=
            CodedOutputStream.computeMessageSize(
                RangeResponse.KVS_FIELD_NUMBER, whole.getKvs(sent));
        if (room < 0 && sent > first) {
          break;
        }
        sent++;
      }
      isDone = sent == whole.getKvsCount();
      var chunk = isDone ? whole.toBuilder().clearKvs() : RangeResponse.newBuilder();
      chunk.addAllKvs(whole.getKvsList().subList(first, sent));
      return List.of(RangeStreamResponse.newBuilder().setRangeResponse(chunk).build());
    }

    @Override
    public void close() {
      ended.complete(null);
    }
  }

  private final class Chunks implements Pump.Source<RangeStreamResponse> {
    private final RangePages pages;
    private final Runnable permitted;
    private boolean begun;

    Chunks(RangePages pages, Runnable permitted) {
      this.pages = pages;
      this.permitted = permitted;
    }

    @Override
    public List<RangeStreamResponse> next() {
      if (pages.isDone()) {
        return List.of();
      }
      permitted.run();
      int maxKeys = begun ? Integer.MAX_VALUE : FIRST_CHUNK_KEYS;
      begun = true;
      var page = pages.next(maxKeys, chunkBytes());
      if (page.hasHeader()) {
        page.setHeader(headers.at(page.getHeader().getRevision()));
      }
      return List.of(RangeStreamResponse.newBuilder().setRangeResponse(page).build());
    }

    @Override
    public void close() {}
  }
}
