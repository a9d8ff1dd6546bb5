package sampo.api;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import sampo.etcd.etcdserverpb.Member;
import sampo.service.Auth;
import sampo.service.History;
import sampo.service.Kv;
import sampo.service.Leases;
import sampo.service.Maintenance;
import sampo.service.Members;
import sampo.service.Watches;
import sampo.service.locks.Elections;
import sampo.service.locks.LockQueue;
import sampo.service.locks.Locks;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.state.auth.Passwords;
import sampo.state.watch.Hub;

/// etcd's services of one member, without threads, ports or metrics.
///
/// @param interceptor the way by which transports call the services
public record MemberServices(
    Kv kv,
    Watches watches,
    Leases leases,
    Locks locks,
    Elections elections,
    Members members,
    Maintenance maintenance,
    Auth auth,
    History history,
    Interceptor interceptor) {

  /// The parts of the member that the services use.
  ///
  /// @param raftRequests passes proposals and linearizable reads to the Raft actor
  /// @param swept completes once the rows that compactions removed are deleted from the disk
  /// @param rangeTimes is told the duration of each range
  /// @param hub the watchers of the store
  /// @param watchProgressInterval time between two progress notifications to an idle watcher
  /// @param leases the leases and the actor that keeps their time
  /// @param memberList the members of the cluster, in any order
  /// @param memberRules the rules for changes of the members
  /// @param maintenance what operators can read and start
  /// @param backupLocation where the member saves backups; empty if it saves none
  public record Context(
      MemberContext member,
      RaftRequests raftRequests,
      Supplier<CompletionStage<Void>> swept,
      Kv.RangeTimes rangeTimes,
      Hub hub,
      Duration watchProgressInterval,
      Leases.Context leases,
      Supplier<List<Member>> memberList,
      Members.Rules memberRules,
      Maintenance.Context maintenance,
      Passwords passwords,
      String backupLocation) {}

  /// Serves a request of a unary method through the [#interceptor].
  ///
  /// @param isLoad whether the request counts as load; it is audited either way
  public <Q extends Message, R extends Message> CompletableFuture<R> call(
      MethodDescriptor<Q, R> method, Q request, Caller caller, boolean isLoad) {
    var unary = (Rpc.Unary<Q, R>) Rpcs.of(method);
    return interceptor.call(method, request, caller, isLoad, unary.in(this));
  }

  /// Creates the services of a member.
  public static MemberServices of(Context context) {
    var member = context.member;
    var requests = context.raftRequests;
    var kv = new Kv(member, requests, context.swept, context.rangeTimes);
    var watches = new Watches(member, requests, context.hub, context.watchProgressInterval);
    var leases = new Leases(member, requests, context.leases);
    var locks = new LockQueue.Context(member, kv, watches, leases);
    return new MemberServices(
        kv,
        watches,
        leases,
        new Locks(locks),
        new Elections(locks),
        new Members(member, requests, context.memberList, context.memberRules),
        new Maintenance(member, requests, context.maintenance),
        new Auth(member, requests, context.passwords),
        new History(member, requests, context.backupLocation),
        new Interceptor(member.insight(), member.permissions()));
  }
}
