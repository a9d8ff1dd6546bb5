package sampo.client;

import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.io.Dns;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.FrameLimit;
import sampo.client.requests.Updates;
import sampo.client.transport.ClientHost;
import sampo.client.transport.OwnSystem;
import sampo.client.transport.PeerSecret;
import sampo.client.transport.ProtobufVersion;
import sampo.client.transport.SystemThreads;
import sampo.config.InvalidSettings;
import sampo.etcd.mvccpb.KeyValue;
import sampo.remoting.StalledConnections;
import sampo.tls.ClientContext;

/// The methods of [SampoClient] that need Pekko: clients in actor systems, and watches as sources.
/// They are apart, so that the JVM can load that class without Pekko ([ClientHost]).
final class WithPekko {

  private WithPekko() {}

  static SampoClient create(ActorSystem<?> system, ClientSettings settings) {
    ProtobufVersion.check();
    return create(SystemThreads.of(system), settings, null);
  }

  static SampoClient create(OwnSystem own, @Nullable ClientContext tls) {
    return create(own, ClientSettings.of(own.config()), tls);
  }

  private static SampoClient create(
      ClientHost host, ClientSettings settings, @Nullable ClientContext tls) {
    var client =
        settings.endpoints().isEmpty()
            ? new SampoClient(host, settings, overRemoting(host.system(), settings))
            : SampoClient.overGrpc(host, settings, tls);
    closeWith(host.system(), new WeakReference<>(client.inner().calls()));
    return client;
  }

  private static MemberRouter overRemoting(ActorSystem<?> system, ClientSettings settings) {
    var classic = (ExtendedActorSystem) Adapter.toClassic(system);
    if (classic.provider().getDefaultAddress().hasLocalScope()) {
      throw new InvalidSettings(
          "actor system %s has no remoting: set pekko.actor.provider to remote or cluster"
              .formatted(system.name()));
    }
    var config = system.settings().config();
    if (!config.getString(PeerSecret.FILE).isEmpty() && !PeerSecret.isUsedBy(config)) {
      throw new InvalidSettings(
          ("%s has no effect in actor system %s: create it with SampoClient.config(), or one beside"
                  + " it with SampoClient.configOf(...)")
              .formatted(PeerSecret.FILE, system.name()));
    }
    StalledConnections.abortAtEndOf(system);
    // Remoting resolves hosts by actors that need the default dispatcher only to start.
    Dns.get(classic);
    return new MemberRouter(system, settings);
  }

  /// Ends the requests of a client when the actor system stops. The system does not keep a client
  /// that the application has dropped.
  private static void closeWith(ActorSystem<?> system, WeakReference<ClientCalls> client) {
    SystemThreads.of(system)
        .atEnd(() -> {
          var calls = client.get();
          if (calls != null) {
            calls.close();
          }
        });
  }

  /// The largest message of a host's remoting.
  static int maxPayload(ClientHost host) {
    return FrameLimit.of(host.system()).maxPayload();
  }

  /// A source that opens a run of a watch whenever it is run.
  static <T> Source<T, NotUsed> source(Supplier<Updates<T>> watch) {
    return Source.lazySource(() -> source(watch.get()))
        .mapMaterializedValue(started -> NotUsed.getInstance());
  }

  private static <T> Source<T, NotUsed> source(Updates<T> run) {
    return Source.<Updates<T>, T>unfoldAsync(
            run, same -> run.next().thenApply(update -> Optional.of(Pair.create(run, update))))
        .alsoTo(Sink.onComplete(end -> run.close()));
  }

  static Source<KeyValue, NotUsed> leaders(Source<WatchUpdate, NotUsed> queue) {
    return queue.statefulMapConcat(() -> {
      var candidates = new Candidates();
      return candidates::apply;
    });
  }

  static <K, V> Source<KeySpace.Change<K, V>, NotUsed> changes(
      Source<WatchUpdate, NotUsed> updates, KeySpace<K, V> space) {
    return updates.mapConcat(space::changes);
  }

  /// Runs a source, and passes its elements to a callback.
  static <T> RunningWatch subscribe(
      ClientHost host, InnerClient client, Source<T, ?> updates, Consumer<? super T> callback) {
    var stop = KillSwitches.shared("sampo-watch");
    var watch = RunningWatch.until(client, stop::shutdown);
    try {
      if (!client.calls().isClosed()) {
        updates
            .via(stop.flow())
            .mapAsync(1, next -> watch.deliver(next, callback).thenApply(no -> Done.getInstance()))
            .to(
                Sink.onComplete(end -> {
                  if (end.isSuccess()) {
                    watch.close();
                  } else {
                    watch.fail(end.failed().get());
                  }
                }))
            .run(host.system());
      }
    } catch (IllegalStateException systemEnded) {
      watch.fail(new ClientException.Closed());
    }
    return watch;
  }
}
