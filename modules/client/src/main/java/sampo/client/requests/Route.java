package sampo.client.requests;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.client.transport.MemberConnection;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.Member;

/// Chooses the members that a request is sent to.
public interface Route extends AutoCloseable {
  /// The best reachable member that is not in `tried`; null if there is none.
  @Nullable MemberConnection next(Set<MemberConnection> tried);

  /// Searches for reachable members.
  ///
  /// @return completes with whether one was found; never fails
  CompletionStage<Boolean> search();

  /// Whether [#hangs] can ever be true.
  default boolean hasOthers() {
    return false;
  }

  /// Checks all members, and marks one as unreachable if it is silent while another responds.
  ///
  /// @return completes within `patience` with whether it was marked; never fails
  default CompletionStage<Boolean> hangs(MemberConnection connection, Duration patience) {
    return CompletableFuture.completedStage(false);
  }

  /// Ends what members keep for a watch, which sends no more requests.
  void endWatch(long watch);

  /// Called when a member did not answer.
  void noAnswer(MemberConnection connection);

  /// Called with the Raft term of each response.
  void sawTerm(long term);

  /// A route that leads to one member only.
  ///
  /// @throws RuntimeException a `ClientException.WrongAddress`, if the client cannot send to this
  ///   member
  Route to(Member member);

  /// Whether it is known that no member can be reached, so that the request need not wait.
  ///
  /// @param isOver as for [MemberConnection#areHopeless]
  boolean isHopeless(boolean isOver);

  /// Describes the state of each known member, for an error message.
  String describe();

  /// The error with which a member has rejected the search for the others. A route without such a
  /// search has none: its requests get the error themselves.
  default Optional<EtcdError> rejection() {
    return Optional.empty();
  }

  /// Closes the connections that this client alone uses.
  @Override
  void close();

  /// A route that leads to one member only.
  ///
  /// @param all the route to all members
  record Single(MemberConnection connection, Route all) implements Route {

    @Override
    public @Nullable MemberConnection next(Set<MemberConnection> tried) {
      return tried.contains(connection) ? null : connection;
    }

    @Override
    public CompletionStage<Boolean> search() {
      return connection.ready();
    }

    @Override
    public void endWatch(long watch) {
      all.endWatch(watch);
    }

    @Override
    public void noAnswer(MemberConnection connection) {
      all.noAnswer(connection);
    }

    @Override
    public void sawTerm(long term) {
      all.sawTerm(term);
    }

    @Override
    public Route to(Member member) {
      return all.to(member);
    }

    @Override
    public boolean isHopeless(boolean isOver) {
      return MemberConnection.areHopeless(List.of(connection), isOver);
    }

    @Override
    public String describe() {
      return connection.describe();
    }

    @Override
    public void close() {
      all.close();
    }
  }
}
