package sampo.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.WatchPoll;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchProgressRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.util.time.Time;

/// A watcher of an etcd member, over gRPC. It has one stream, which answers all requests of a
/// client for the next events ([WatchPoll]), so that etcd reads the history once:
///
/// 1. The first request opens the stream and creates the watcher.
/// 2. A request completes with the next response that has events or cancels the watcher. The stream
///    takes one response for each request, so the member sends no more than the client wants.
/// 3. Without events, the client asks the watcher for its progress when the patience of the request
///    is over, and completes the request with that.
/// 4. etcd does not tell the progress of a watcher that still reads the history. If the member has
///    a leader by its status, the request completes without events, otherwise it fails.
/// 5. If the member creates the watcher at a revision before the client's, the request completes
///    immediately with that revision, so that the client can check for a restore.
///
/// The stream requires a leader, so a member that loses it ends the stream.
final class GrpcWatch extends ClientCall.Listener<WatchResponse> {

  /// The member of a stream.
  interface Member {
    /// Runs a step once.
    Time.Timer after(Duration delay, Runnable step);

    /// Asks whether the member has a leader.
    CompletionStage<AskProtocol.Answer> status(Duration timeout);

    /// Whether the revision of a progress response can be relied on. Earlier versions of etcd send
    /// it before events that are older.
    boolean hasExactProgress();
  }

  /// An answer, and the first revision after it.
  private record Reply(AskProtocol.Answer answer, long next) {}

  private final Member member;
  private final @Nullable String token;
  private final ClientCall<WatchRequest, WatchResponse> call;

  /// The first revision that the client does not have.
  private long next;

  /// The first revision whose events have not come yet. Some versions of etcd send earlier ones
  /// again, for example when their member takes a snapshot of the leader.
  private long firstNew;

  private @Nullable CompletableFuture<AskProtocol.Answer> waiting;
  private @Nullable Reply early;
  private boolean isResponseDue;
  private boolean isCreated;
  private boolean isOver;

  /// The id of the member's cluster; 0 before the watcher is created.
  private volatile long cluster;

  /// How the stream has ended; null before that.
  private @Nullable Status ended;

  private GrpcWatch(Member member, Channel channel, @Nullable String token, long next) {
    this.member = member;
    this.token = token;
    this.next = next;
    this.firstNew = next;
    this.call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
  }

  /// Creates a watcher.
  ///
  /// @param headers require a leader
  static GrpcWatch open(Member member, Channel channel, Metadata headers, WatchPoll first) {
    String token = headers.get(GrpcMember.TOKEN);
    var watch = new GrpcWatch(member, channel, token, first.create().getStartRevision());
    var create = first.create().toBuilder().clearFragment().clearProgressNotify().clearWatchId();
    watch.call.start(watch, headers);
    watch.call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    return watch;
  }

  /// Whether the stream of this member can answer a request. A restored etcd may never create a
  /// watcher with the token that [ClientLogin] has replaced.
  synchronized boolean serves(Member asked, Metadata headers, WatchPoll poll) {
    return member == asked
        && !isOver
        && next == poll.create().getStartRevision()
        && (isCreated || Objects.equals(token, headers.get(GrpcMember.TOKEN)));
  }

  /// Waits for the next events.
  ///
  /// @param timeout the longest time for the answer
  CompletionStage<AskProtocol.Answer> next(WatchPoll poll, Duration timeout) {
    var answer = new CompletableFuture<AskProtocol.Answer>();
    Reply ready;
    Status over;
    synchronized (this) {
      ready = early;
      early = null;
      over = ended;
      if (ready != null) {
        next = ready.next;
      } else if (over == null) {
        waiting = answer;
        requestResponse();
      }
    }
    if (ready != null) {
      answer.complete(ready.answer);
    } else if (over != null) {
      GrpcMember.complete(answer, over);
    } else {
      var maxWait = Collections.min(List.of(timeout.dividedBy(2), poll.maxWait()));
      awaitProgress(answer, maxWait, timeout.minus(maxWait).dividedBy(3));
    }
    return answer;
  }

  private void requestResponse() {
    if (!isResponseDue) {
      isResponseDue = true;
      call.request(1);
    }
  }

  private void awaitProgress(
      CompletableFuture<AskProtocol.Answer> answer, Duration maxWait, Duration step) {
    var timer = member.after(maxWait, () -> askProgress(answer, step));
    answer.whenComplete((done, failure) -> timer.cancel());
  }

  private void askProgress(CompletableFuture<AskProtocol.Answer> answer, Duration step) {
    synchronized (this) {
      if (waiting != answer || isOver) {
        return;
      }
      var progress = WatchProgressRequest.getDefaultInstance();
      call.sendMessage(WatchRequest.newBuilder().setProgressRequest(progress).build());
    }
    var timer = member.after(step, () -> askStatus(answer, step));
    answer.whenComplete((done, failure) -> timer.cancel());
  }

  private void askStatus(CompletableFuture<AskProtocol.Answer> answer, Duration timeout) {
    member
        .status(timeout)
        .whenComplete((status, failure) -> {
          if (!leave(answer)) {
            return;
          }
          boolean serves = status instanceof AskProtocol.Done;
          if (serves && !mayHaveOldToken()) {
            answer.complete(nothingNew());
            return;
          }
          close();
          if (serves) {
            answer.completeExceptionally(Status.DEADLINE_EXCEEDED.asRuntimeException());
          } else {
            ClientThreads.complete(answer, status, failure);
          }
        });
  }

  /// A restored etcd neither creates a watcher for a token from before, nor rejects it.
  private synchronized boolean mayHaveOldToken() {
    return token != null && !isCreated;
  }

  /// Ends the wait of a request without a response of the stream.
  ///
  /// @return false if it has its response
  private synchronized boolean leave(CompletableFuture<AskProtocol.Answer> answer) {
    if (waiting != answer) {
      return false;
    }
    waiting = null;
    return true;
  }

  private synchronized AskProtocol.Answer nothingNew() {
    return nothingUntil(next - 1);
  }

  private AskProtocol.Answer nothingUntil(long revision) {
    var header = ResponseHeader.newBuilder().setClusterId(cluster).setRevision(revision);
    return new AskProtocol.Done(
        WatchResponse.newBuilder().setHeader(header).build().toByteString());
  }

  @Override
  public void onMessage(WatchResponse response) {
    synchronized (this) {
      isResponseDue = false;
      if (isOver) {
        return;
      }
    }
    if (response.getEventsCount() > 0) {
      happened(response);
    } else if (response.getCompactRevision() != 0) {
      close();
      reply(new AskProtocol.Done(response.toByteString()), 0);
    } else if (response.getCanceled()) {
      close();
      end(Status.UNKNOWN.withDescription(EtcdError.textOfCancelReason(response.getCancelReason())));
    } else if (response.getCreated()) {
      created(response.getHeader());
    } else {
      progressed(response.getHeader().getRevision());
    }
  }

  private void created(ResponseHeader header) {
    cluster = header.getClusterId();
    long first;
    synchronized (this) {
      isCreated = true;
      first = next;
      if (header.getRevision() >= first - 1) {
        requestResponse();
        return;
      }
    }
    reply(nothingUntil(header.getRevision()), first);
  }

  /// The header of etcd has the revision of the store, which may have more events. A response ends
  /// with a whole revision, because the client has not asked for fragments.
  private void happened(WatchResponse response) {
    long last = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
    List<Event> events;
    synchronized (this) {
      events =
          response.getEventsList().stream()
              .filter(event -> event.getKv().getModRevision() >= firstNew)
              .toList();
      if (events.isEmpty()) {
        requestResponse();
        return;
      }
      firstNew = last + 1;
    }
    var upTo = response.getHeader().toBuilder().setRevision(last);
    var fresh = response.toBuilder().setHeader(upTo).clearEvents().addAllEvents(events);
    reply(new AskProtocol.Done(fresh.build().toByteString()), last + 1);
  }

  private void progressed(long revision) {
    long known;
    synchronized (this) {
      if (waiting == null) {
        return;
      }
      known = member.hasExactProgress() ? Math.max(next - 1, revision) : next - 1;
    }
    reply(nothingUntil(known), known + 1);
  }

  private void reply(AskProtocol.Answer answer, long after) {
    CompletableFuture<AskProtocol.Answer> request;
    synchronized (this) {
      request = waiting;
      waiting = null;
      if (request == null) {
        early = new Reply(answer, after);
        return;
      }
      next = after;
    }
    request.complete(answer);
  }

  /// An internal error may pass, as for etcd's client: proxies end long streams with one.
  @Override
  public void onClose(Status status, Metadata trailers) {
    end(
        status.getCode() == Status.Code.INTERNAL
            ? Status.UNAVAILABLE
                .withDescription(status.getDescription())
                .withCause(status.getCause())
            : status);
  }

  private void end(Status status) {
    CompletableFuture<AskProtocol.Answer> request;
    synchronized (this) {
      isOver = true;
      ended = ended == null ? status : ended;
      request = waiting;
      waiting = null;
    }
    if (request != null) {
      GrpcMember.complete(request, status);
    }
  }

  /// Ends the stream, and completes the request without events. The next one opens another stream.
  void finish() {
    CompletableFuture<AskProtocol.Answer> request;
    synchronized (this) {
      request = waiting;
      waiting = null;
    }
    close();
    if (request != null) {
      request.complete(nothingNew());
    }
  }

  /// Ends the stream and its watcher.
  void close() {
    synchronized (this) {
      isOver = true;
    }
    call.cancel("the client does not need this watcher any more", null);
    // If the connection has broken before, gRPC keeps the memory of the unread messages until
    // somebody asks for them.
    call.request(Integer.MAX_VALUE);
  }
}
