package sampo.pekko;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import sampo.config.InvalidSettings;

/// The services of an actor system that [ServiceRegistration] has registered. Their keys exist
/// until the actor system begins to stop, in the phase `before-service-unbind` of Pekko's
/// coordinated shutdown.
public final class RegisteredServices implements Extension {

  private static final String SERVICES = "sampo.pekko.services";

  /// @throws InvalidSettings if a service has no valid name or address
  RegisteredServices(ExtendedActorSystem application) {
    var prefix = SampoDiscovery.prefix(application);
    Map<String, String> pairs = new HashMap<>();
    application
        .settings()
        .config()
        .getObject(SERVICES)
        .forEach((name, value) -> {
          var address = address(name, String.valueOf(value.unwrapped()), application);
          pairs.put(prefix + name + "/" + address, address);
        });
    if (!pairs.isEmpty()) {
      var keys = KeptKeys.of(ClientSystem.get(application), pairs);
      CoordinatedShutdown.get(application)
          .addTask(
              CoordinatedShutdown.PhaseBeforeServiceUnbind(),
              "remove-services-from-sampo",
              keys::remove);
    }
  }

  /// @param address as `host:port`, or as `:port` for the host of Pekko remoting
  private static String address(String service, String address, ExtendedActorSystem application) {
    if (service.contains("/") || !address.matches(SampoDiscovery.WITH_PORT)) {
      throw new InvalidSettings(
          "%s: \"%s\" = \"%s\" is no name without / and its host:port"
              .formatted(SERVICES, service, address));
    }
    if (!address.startsWith(":")) {
      return address;
    }
    return application
            .provider()
            .getDefaultAddress()
            .getHost()
            .orElseThrow(() ->
                new InvalidSettings(
                    "%s.%s has no host, and the actor system no remoting"
                        .formatted(SERVICES, service)))
        + address;
  }
}
