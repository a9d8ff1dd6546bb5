package sampo.client.transport;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.client.requests.Route;
import sampo.etcd.etcdserverpb.Member;
import sampo.raft.WriteId;
import sampo.util.time.Time;

/// The surroundings of a client whose members need exact times for a response. All steps run on the
/// thread that advances the time.
public final class SlowMembers implements ClientHost, Route {

  private record Slow(Time time, Duration latency, ByteString response)
      implements MemberConnection.Transport, MemberConnection.Server {

    @Override
    public CompletionStage<MemberConnection.State> find(Duration timeout) {
      return CompletableFuture.completedStage(
          new MemberConnection.Reachable(this, time.nanoTime()));
    }

    @Override
    public CompletionStage<AskProtocol.Answer> ask(
        AskProtocol.Kind kind,
        ByteString request,
        @Nullable String token,
        @Nullable WriteId write,
        Duration timeout) {
      var answer = new CompletableFuture<AskProtocol.Answer>();
      time.schedule(latency, Runnable::run, () -> answer.complete(new AskProtocol.Done(response)));
      time.schedule(
          timeout, Runnable::run, () -> answer.completeExceptionally(new TimeoutException()));
      return answer;
    }
  }

  private final ClientThreads threads;
  private final List<MemberConnection> members;

  /// @param latencies one for each member, in the order in which requests try them
  public SlowMembers(Time time, ByteString response, List<Duration> latencies) {
    var login = new ClientLogin(null, time);
    threads = new ClientThreads("slow", time, Runnable::run, null);
    members =
        latencies.stream()
            .map(latency -> new Slow(time, latency, response))
            .map(member -> new MemberConnection(member, Duration.ofSeconds(1), login, time))
            .toList();
  }

  @Override
  public ClientThreads threads() {
    return threads;
  }

  @Override
  public Config config() {
    return ConfigFactory.defaultReference();
  }

  @Override
  public ActorSystem<?> system() {
    throw new UnsupportedOperationException();
  }

  @Override
  public @Nullable MemberConnection next(Set<MemberConnection> tried) {
    return members.stream().filter(member -> !tried.contains(member)).findFirst().orElse(null);
  }

  @Override
  public CompletionStage<Boolean> search() {
    return CompletableFuture.completedStage(true);
  }

  @Override
  public void endWatch(long watch) {}

  @Override
  public void noAnswer(MemberConnection connection) {}

  @Override
  public void sawTerm(long term) {}

  @Override
  public Route to(Member member) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isHopeless(boolean isOver) {
    return false;
  }

  @Override
  public String describe() {
    return members.toString();
  }

  @Override
  public void close() {
    threads.end();
  }
}
