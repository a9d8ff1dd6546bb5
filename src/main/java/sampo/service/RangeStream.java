package sampo.service;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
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

/// One call of RangeStream (since etcd 3.7), which returns a large range in several chunks. All
/// chunks are read at the same revision.
///
/// 1. Unless the range is serializable, wait for a read index.
/// 2. Check the permissions and select the revision. They are checked again before each chunk.
/// 3. Read and send one chunk after the other, at the speed of the client ([Pump]). The first chunk
///    is small, so that the client receives it early. The others are as large as a request may be.
final class RangeStream implements RequestListener<RangeRequest> {

  private static final int FIRST_CHUNK_KEYS = 10;

  private final MemberContext member;
  private final Permissions permissions;
  private final RaftRequests raftRequests;
  private final Headers headers;
  private final Caller caller;
  private final Pump<RangeStreamResponse> pump;
  private boolean asked;

  RangeStream(
      MemberContext member,
      RaftRequests raftRequests,
      ResponseStream<RangeStreamResponse> client,
      Caller caller) {
    this.member = member;
    this.permissions = member.permissions();
    this.raftRequests = raftRequests;
    this.headers = new Headers(member);
    this.caller = caller;
    this.pump = Pump.of(client, caller, member, false);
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
    Runnable permitted =
        permissions.admitStream(caller, check -> RequestRules.check(check, request));
    return new Chunks(RangePages.of(member.views().get(), request), permitted);
  }

  private static void check(RangeRequest request) {
    RequestChecks.check(request);
    if (!isInKeyOrder(request)) {
      throw EtcdError.RANGE_STREAM_SORTED.exception();
    }
    if (request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0) {
      throw EtcdError.RANGE_STREAM_FILTERED.exception();
    }
  }

  /// Chunks are read in key order. A sort target without an order sorts too, unless the response
  /// has one key at most.
  private static boolean isInKeyOrder(RangeRequest request) {
    boolean byKey = request.getSortTarget() == SortTarget.KEY;
    return switch (request.getSortOrder()) {
      case NONE -> byKey || request.getRangeEnd().isEmpty() || request.getCountOnly();
      case ASCEND -> byKey;
      case DESCEND, UNRECOGNIZED -> false;
    };
  }

  private void start(@Nullable Chunks chunks, @Nullable Throwable failure) {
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
      var page = pages.next(maxKeys, member.limits().maxRequestBytes());
      if (page.hasHeader()) {
        page.setHeader(headers.at(page.getHeader().getRevision()));
      }
      return List.of(RangeStreamResponse.newBuilder().setRangeResponse(page).build());
    }

    @Override
    public void close() {}
  }
}
