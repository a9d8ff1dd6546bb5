package sampo.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.client.transport.MemberConnection;
import sampo.etcd.etcdserverpb.Member;

/// A route that leads to one member only.
///
/// @param all the route to all members
record SingleRoute(MemberConnection connection, Route all) implements Route {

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
