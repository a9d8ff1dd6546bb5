package differential.step;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.AuthenticateResponse;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.MemberAddResponse;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberPromoteRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.LockResponse;

/// One of the two systems that are compared, with the calls and streams that a script has open
/// there.
///
/// Requests are sent one at a time, to the members in turn. A serializable read goes to the member
/// that answered the last other request, because only that member is known to have applied the last
/// write. So does a list of members, which is never linearizable in etcd 3.4. A promotion goes to
/// the leader, because another member of etcd 3.4 does not return the leader's refusal but a
/// timeout.
public final class ComparedSystem implements AutoCloseable {

  /// The second number of the version: 7 for 3.7.4.
  public int minorVersion() {
    return Integer.parseInt(members.getFirst().status().getVersion().split("\\.", -1)[1]);
  }

  /// The longest time to wait for any answer.
  static final long TIMEOUT_MILLIS = 20_000;

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final List<Member> members;
  private final Map<String, Member> byName = new HashMap<>();
  private final IdAliases aliases = new IdAliases();
  private final Map<String, String> tokens = new HashMap<>();
  private final Map<String, Open> open = new HashMap<>();
  private int sent;
  private Member upToDate;

  /// @param all the members that run, which get the requests, and members that a script starts
  public ComparedSystem(List<Member> all) {
    members = new ArrayList<>(all.stream().filter(Member::isRunning).toList());
    members.forEach(member -> aliases.add(member.status().getHeader().getMemberId()));
    for (Member member : all) {
      byName.put(member.name(), member);
      aliases.add(member.name(), member.flags().peerUrl());
    }
    upToDate = members.getFirst();
  }

  Member member(String name) {
    return Objects.requireNonNull(byName.get(name), name);
  }

  /// The members that get requests, in turn. A script that starts or ends one changes the list.
  List<Member> members() {
    return members;
  }

  /// A call or a stream that stays open between steps.
  interface Open {
    void cancel();
  }

  /// Sends a request and waits for the answer.
  Answer call(Message request, String user) {
    return start(request, user).answer();
  }

  /// A request in flight. Other requests may be sent before its answer is read.
  final class InFlight implements Open {
    private final Member member;
    private final Message request;
    private final ListenableFuture<Message> response;

    private InFlight(Member member, Message request, ListenableFuture<Message> response) {
      this.member = member;
      this.request = request;
      this.response = response;
    }

    Answer answer() {
      try {
        Message message = response.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        upToDate = member;
        learn(request, message);
        return Answer.of(aliases.toScript(message));
      } catch (ExecutionException failure) {
        if (failure.getCause() instanceof StatusRuntimeException status) {
          return Answer.of(status);
        }
        throw new AssertionError(failure);
      } catch (TimeoutException timeout) {
        response.cancel(true);
        return Answer.TimedOut.TIMED_OUT;
      } catch (InterruptedException interrupt) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted before the answer", interrupt);
      }
    }

    @Override
    public void cancel() {
      response.cancel(true);
    }

    boolean isDone() {
      return response.isDone();
    }
  }

  InFlight start(Message request, String user) {
    if (!members.contains(upToDate)) {
      upToDate = members.getFirst();
    }
    Member member = receiver(request);
    MethodDescriptor<Message, Message> method = Methods.of(request);
    Channel channel = channel(member, user);
    return new InFlight(
        member,
        request,
        ClientCalls.futureUnaryCall(
            channel.newCall(method, CallOptions.DEFAULT), aliases.toSystem(request)));
  }

  private Member receiver(Message request) {
    if (request instanceof MemberPromoteRequest) {
      return members.stream().filter(Member::leads).findFirst().orElse(upToDate);
    }
    return mayBeStale(request) ? upToDate : members.get(sent++ % members.size());
  }

  /// Opens a stream, which the caller must close.
  <Q extends Message, R extends Message> StreamCall<Q, R> openStream(
      MethodDescriptor<Q, R> method, String user) {
    return new StreamCall<>(upToDate.channel(), method, metadata(user));
  }

  private Channel channel(Member member, String user) {
    Channel bare = member.channel();
    return user.isEmpty()
        ? bare
        : ClientInterceptors.intercept(
            bare, MetadataUtils.newAttachHeadersInterceptor(metadata(user)));
  }

  private Metadata metadata(String user) {
    Metadata metadata = new Metadata();
    if (!user.isEmpty()) {
      metadata.put(TOKEN, tokens.getOrDefault(user, user));
    }
    return metadata;
  }

  private void learn(Message request, Message response) {
    switch (response) {
      case LeaseGrantResponse granted -> {
        if (request instanceof LeaseGrantRequest asked && asked.getID() == 0) {
          aliases.add(granted.getID());
        }
      }
      case LockResponse locked -> {
        if (request instanceof LockRequest asked && asked.getLease() == 0) {
          aliases.addOfKey(locked.getKey());
        }
      }
      case MemberAddResponse added -> aliases.add(added.getMember().getID());
      case AuthenticateResponse granted -> {
        if (request instanceof AuthenticateRequest asked) {
          tokens.put(asked.getName(), granted.getToken());
        }
      }
      default -> {}
    }
  }

  IdAliases aliases() {
    return aliases;
  }

  /// The open call or stream with a name, which is opened if there is none.
  <T extends Open> T open(String name, Class<T> kind, Supplier<T> opening) {
    return kind.cast(open.computeIfAbsent(name, _ -> opening.get()));
  }

  /// The open call or stream with a name.
  ///
  /// @throws IllegalStateException if there is none
  <T extends Open> T opened(String name, Class<T> kind) {
    return open(
        name,
        kind,
        () -> {
          throw new IllegalStateException(name + " is not open");
        });
  }

  /// All open calls or streams of one type, by name.
  <T extends Open> SortedMap<String, T> allOpen(Class<T> kind) {
    SortedMap<String, T> all = new TreeMap<>();
    open.forEach((name, each) -> {
      if (kind.isInstance(each)) {
        all.put(name, kind.cast(each));
      }
    });
    return all;
  }

  /// Forgets a call or stream that has ended.
  void forget(String name) {
    open.remove(name);
  }

  @Override
  public void close() {
    open.values().forEach(Open::cancel);
  }

  private static boolean mayBeStale(Message request) {
    return switch (request) {
      case RangeRequest range -> range.getSerializable();
      case MemberListRequest _ -> true;
      case TxnRequest txn ->
          txn.getSuccessList().stream().allMatch(ComparedSystem::mayBeStale)
              && txn.getFailureList().stream().allMatch(ComparedSystem::mayBeStale);
      default -> false;
    };
  }

  private static boolean mayBeStale(RequestOp op) {
    return op.getRequestRange().getSerializable();
  }
}
