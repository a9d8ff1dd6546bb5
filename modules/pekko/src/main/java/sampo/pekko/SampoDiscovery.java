package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.apache.pekko.dispatch.Futures;
import sampo.client.ClientException;
import sampo.client.SampoClient;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;

/// Service discovery for Pekko, with `pekko.discovery.method = sampo`. It finds the processes that
/// [ServiceRegistration] has registered, or any other writer: the value of each key
/// `prefix/SERVICE/ID` is an address as `host:port`.
///
/// The port name and the protocol of a lookup have no effect. A process with several ports
/// registers each as a service of its own.
public final class SampoDiscovery extends ServiceDiscovery {

  /// An address with a port, as a regular expression.
  static final String WITH_PORT = ".*:\\d{1,5}";

  private final SampoClient client;
  private final String prefix;

  /// Called by Pekko through reflection.
  public SampoDiscovery(ExtendedActorSystem application) {
    this.client = ClientSystem.get(application).client();
    this.prefix = prefix(application);
  }

  /// The beginning of the keys of all services.
  static String prefix(ExtendedActorSystem application) {
    return application.settings().config().getString("pekko.discovery.sampo.prefix");
  }

  /// Finds the addresses of a service. A member that has lost the others answers too, perhaps with
  /// earlier addresses.
  ///
  /// @return without addresses if there are none; fails with a
  ///   [ServiceDiscovery.DiscoveryTimeoutException] if no member answers
  @Override
  public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
    var service = ByteString.copyFromUtf8(prefix + lookup.serviceName() + "/");
    var all =
        RangeRequest.newBuilder()
            .setKey(service)
            .setRangeEnd(KeyRange.endOfPrefix(service))
            .setSerializable(true)
            .build();
    var resolved = Futures.<Resolved>promise();
    client
        .withTimeout(Duration.ofNanos(timeout.toNanos()))
        .get(all)
        .whenComplete((found, failure) -> {
          if (failure == null) {
            resolved.success(resolved(lookup.serviceName(), found));
          } else {
            resolved.failure(
                isTimeout(failure) ? new DiscoveryTimeoutException(failure.getMessage()) : failure);
          }
        });
    return resolved.future();
  }

  private static boolean isTimeout(Throwable failure) {
    return failure instanceof ClientException.NoMemberReachable
        || failure instanceof ClientException.TimedOut;
  }

  private static Resolved resolved(String service, RangeResponse found) {
    var targets =
        found.getKvsList().stream().map(pair -> target(pair.getValue().toStringUtf8())).toList();
    return new Resolved(service, CollectionConverters.asScala(targets).toList());
  }

  private static ResolvedTarget target(String address) {
    if (!address.matches(WITH_PORT)) {
      return new ResolvedTarget(address, Option.empty(), Option.empty());
    }
    int colon = address.lastIndexOf(':');
    Option<Object> port = Option.apply(Integer.valueOf(address.substring(colon + 1)));
    return new ResolvedTarget(address.substring(0, colon), port, Option.empty());
  }
}
