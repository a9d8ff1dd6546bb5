package sampo.client.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.WatchPoll;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.net.GrpcErrors;
import sampo.net.HostNameResolver;
import sampo.net.RetryPolicy;
import sampo.net.WhenWithdrawn;
import sampo.raft.WriteId;
import sampo.tls.ClientContext;
import sampo.util.time.Time;

/// A member of any etcd cluster, over gRPC. Its answers have the types of the ask protocol, so that
/// the client treats both kinds of members alike.
public final class GrpcMember
    implements MemberConnection.Transport,
        MemberConnection.Server,
        GrpcWatch.Member,
        AutoCloseable {

  private static final String HTTP = "http://";
  private static final String HTTPS = "https://";

  static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /// A member that has no leader refuses a call with this, instead of keeping it until its timeout.
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final Pattern VERSION = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,5}).*");

  private final String url;
  private final MemberChannels channels;
  private final ClientThreads threads;
  private final GrpcWatches watches;

  /// The version of the member; empty before it is known.
  private volatile String version = "";

  /// Whether the member refuses most requests until it has a vote.
  private volatile boolean isLearner;

  /// @param url as `http://host:port`, `https://host:port` or `host:port`
  /// @param files reads the PEM files, if the URL has TLS
  /// @param watches the streams of all members
  /// @throws sampo.tls.InvalidTls if a PEM file cannot be used
  public GrpcMember(
      String url, Supplier<ClientContext> files, ClientThreads threads, GrpcWatches watches) {
    this.url = url;
    this.threads = threads;
    this.watches = watches;
    boolean hasTls = hasTls(url);
    var target = HostNameResolver.target(url.substring(hasTls ? HTTPS.length() : plainPrefix(url)));
    var credentials = hasTls ? tls(files.get()) : InsecureChannelCredentials.create();
    this.channels = new MemberChannels(target, credentials, threads.own());
  }

  /// Runs a step whenever an established connection ends, until this member is closed.
  public void atLostConnection(Runnable step) {
    channels.atLostConnection(step);
  }

  public static boolean hasTls(String url) {
    return url.startsWith(HTTPS);
  }

  private static int plainPrefix(String url) {
    return url.startsWith(HTTP) ? HTTP.length() : 0;
  }

  private static ChannelCredentials tls(ClientContext files) {
    var tls = TlsChannelCredentials.newBuilder().trustManager(files.trust());
    return files.keys().isEmpty()
        ? tls.build()
        : tls.keyManager(files.keys().toArray(KeyManager[]::new)).build();
  }

  /// Asks for the status. A member without a leader counts as unreachable, because it cannot serve.
  /// With auth enabled, a member refuses a status without a user, but only if it has a leader.
  ///
  /// All callers share this check, and the connection and threads that gRPC starts for it. So it
  /// begins on a thread of the client.
  @Override
  public CompletionStage<MemberConnection.State> find(Duration timeout) {
    return CompletableFuture.supplyAsync(
            () -> ask(AskProtocol.Kind.STATUS, ByteString.EMPTY, null, null, timeout),
            threads.own())
        .thenCompose(asked -> asked)
        .handle((answer, failure) -> {
          channels.resetConnectBackoff();
          if (failure != null) {
            return GrpcFailures.explain(failure, timeout);
          }
          return stateOf(answer);
        });
  }

  private MemberConnection.State stateOf(AskProtocol.Answer answer) {
    if (answer instanceof AskProtocol.Failed failed) {
      return new MemberConnection.Unreachable(
          "is not that of etcd: " + failed.reason(), MemberConnection.Permanence.PERMANENT);
    }
    boolean isLeaderless =
        answer instanceof AskProtocol.Done done
            ? !hasLeader(done.response())
            : answer.equals(new AskProtocol.Refused(EtcdError.NO_LEADER));
    return isLeaderless
        ? new MemberConnection.Unreachable("knows no leader")
        : new MemberConnection.Reachable(this, threads.time().nanoTime());
  }

  private boolean hasLeader(ByteString status) {
    try {
      var said = StatusResponse.parseFrom(status);
      version = said.getVersion();
      isLearner = said.getIsLearner();
      return said.getLeader() != 0;
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalStateException(malformed);
    }
  }

  /// @param write has no effect, because etcd does not recognize a write that is sent again
  @Override
  public CompletionStage<AskProtocol.Answer> ask(
      AskProtocol.Kind kind,
      ByteString request,
      @Nullable String token,
      @Nullable WriteId write,
      Duration timeout) {
    return switch (kind) {
      case RANGE -> call(GrpcMethods.RANGE, request, token, timeout);
      case PUT -> call(GrpcMethods.PUT, request, token, timeout);
      case DELETE_RANGE -> call(GrpcMethods.DELETE_RANGE, request, token, timeout);
      case TXN -> call(GrpcMethods.TXN, request, token, timeout);
      case COMPACTION -> call(GrpcMethods.COMPACT, request, token, timeout);
      case STATUS -> call(GrpcMethods.STATUS, request, token, timeout);
      case MEMBER_LIST -> call(GrpcMethods.MEMBERS, request, token, timeout);
      case AUTHENTICATE -> call(GrpcMethods.LOGIN, request, token, timeout);
      case WATCH -> watch(request, token, timeout);
      case LEASE_GRANT -> call(GrpcMethods.GRANT, request, token, timeout);
      case LEASE_REVOKE -> call(GrpcMethods.REVOKE, request, token, timeout);
      case LEASE_KEEP_ALIVE -> call(GrpcMethods.KEEP_ALIVE, request, token, timeout);
      case LEASE_TIME_TO_LIVE -> call(GrpcMethods.TTL, request, token, timeout);
      case MEMBERSHIP, REGISTER_WRITER, CHUNK ->
          throw new IllegalArgumentException("etcd has no request " + kind);
    };
  }

  @Override
  public CompletionStage<AskProtocol.Answer> askWithin(
      AskProtocol.Kind kind,
      ByteString request,
      @Nullable String token,
      @Nullable WriteId write,
      Duration timeout,
      Duration total) {
    if (kind == AskProtocol.Kind.RANGE) {
      return call(GrpcMethods.RANGE, request, token, timeout, total);
    }
    return kind == AskProtocol.Kind.TXN
        ? call(GrpcMethods.TXN, request, token, timeout, total)
        : ask(kind, request, token, write, timeout);
  }

  private CompletionStage<AskProtocol.Answer> watch(
      ByteString request, @Nullable String token, Duration timeout) {
    try {
      if (version.isEmpty()) {
        learnVersion(token, timeout);
      }
      var headers = headers(token, true);
      return watches.next(this, channels, headers, WatchPoll.parseFrom(request), timeout);
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalArgumentException(malformed);
    }
  }

  /// The check of a reachable member tells no version if auth is enabled.
  private void learnVersion(@Nullable String token, Duration timeout) {
    ask(AskProtocol.Kind.STATUS, ByteString.EMPTY, token, null, timeout)
        .thenAccept(answer -> {
          if (answer instanceof AskProtocol.Done done) {
            hasLeader(done.response());
          }
        });
  }

  @Override
  public Time.Timer after(Duration delay, Runnable step) {
    return threads.after(delay, step);
  }

  /// A refusal for another reason than a missing leader shows that the member serves.
  @Override
  public CompletionStage<AskProtocol.Answer> status(Duration timeout) {
    return ask(AskProtocol.Kind.STATUS, ByteString.EMPTY, null, null, timeout)
        .thenApply(answer ->
            answer instanceof AskProtocol.Refused refused && refused.error() != EtcdError.NO_LEADER
                ? new AskProtocol.Done(ByteString.EMPTY)
                : answer);
  }

  @Override
  public boolean hasExactProgress() {
    return hasExactProgress(version);
  }

  /// etcd does it since 3.4.31 and 3.5.13.
  static boolean hasExactProgress(String version) {
    var numbers = VERSION.matcher(version);
    if (!numbers.matches()) {
      return false;
    }
    int minor = 1000 * Integer.parseInt(numbers.group(1)) + Integer.parseInt(numbers.group(2));
    int patch = Integer.parseInt(numbers.group(3));
    return minor > 3005 || (minor == 3005 && patch >= 13) || (minor == 3004 && patch >= 31);
  }

  @Override
  public boolean needsLeader() {
    return true;
  }

  public boolean isLearner() {
    return isLearner;
  }

  private static Metadata headers(@Nullable String token, boolean needsLeader) {
    var headers = new Metadata();
    if (needsLeader) {
      headers.put(HAS_LEADER, "true");
      WhenWithdrawn.REJECT.addTo(headers);
    }
    if (token != null) {
      headers.put(TOKEN, token);
    }
    return headers;
  }

  private CompletionStage<AskProtocol.Answer> call(
      MethodDescriptor<ByteString, ByteString> method,
      ByteString request,
      @Nullable String token,
      Duration timeout) {
    return call(method, request, token, timeout, timeout);
  }

  /// Sends one request, and waits for one response, also if the method has streams.
  ///
  /// @param silence the longest time without a byte of the response
  /// @param total the longest time for all of it
  private CompletionStage<AskProtocol.Answer> call(
      MethodDescriptor<ByteString, ByteString> method,
      ByteString request,
      @Nullable String token,
      Duration silence,
      Duration total) {
    var answer = new CompletableFuture<AskProtocol.Answer>();
    var sent = new SentCall(threads.time(), threads.own());
    boolean isUrgent = method == GrpcMethods.KEEP_ALIVE || method == GrpcMethods.STATUS;
    var call =
        channels
            .forRequest(isUrgent, answer)
            .newCall(method, within(total).withStreamTracerFactory(sent));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(ByteString response) {
            answer.complete(new AskProtocol.Done(response));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            closed(answer, sent, status);
          }
        },
        headers(token, !isServedByAll(method, request)));
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
    if (total.compareTo(silence) > 0) {
      sent.whenSilent(silence, () -> call.cancel("the member is silent", null));
    }
    return answer;
  }

  private void closed(CompletableFuture<AskProtocol.Answer> answer, SentCall sent, Status status) {
    sent.end();
    // With auth enabled, this is how the client learns it.
    if (GrpcErrors.is(EtcdError.NOT_SUPPORTED_FOR_LEARNER, status)) {
      isLearner = true;
    }
    boolean isSilent =
        status.getCode() == Status.Code.DEADLINE_EXCEEDED
            || RetryPolicy.FAILOVER.isRetryable(status);
    if (sent.isSent() || !isSilent) {
      complete(answer, status);
    } else {
      answer.completeExceptionally(new MemberConnection.NotSent(status.asRuntimeException()));
    }
  }

  /// A member without a leader can serve a serializable read.
  private static boolean isServedByAll(MethodDescriptor<?, ?> method, ByteString request) {
    try {
      return method == GrpcMethods.RANGE && RangeRequest.parseFrom(request).getSerializable();
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalArgumentException(malformed);
    }
  }

  /// gRPC tells the member this deadline, and enforces it with its own timers, in real time.
  static CallOptions within(Duration timeout) {
    return CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Completes a request that ends without a response. It fails if the member has not said why.
  static void complete(CompletableFuture<AskProtocol.Answer> answer, Status status) {
    var known = GrpcErrors.of(status);
    if (known.isPresent()) {
      answer.complete(new AskProtocol.Refused(known.get()));
      return;
    }
    boolean isSilent =
        switch (status.getCode()) {
          case OK, DEADLINE_EXCEEDED, CANCELLED -> true;
          default -> RetryPolicy.FAILOVER.isRetryable(status);
        };
    if (isSilent) {
      answer.completeExceptionally(status.asRuntimeException());
    } else {
      answer.complete(new AskProtocol.Failed(status.getCode() + ": " + status.getDescription()));
    }
  }

  @Override
  public void close() {
    channels.close();
  }

  @Override
  public String toString() {
    return url;
  }
}
