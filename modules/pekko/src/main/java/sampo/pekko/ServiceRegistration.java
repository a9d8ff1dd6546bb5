package sampo.pekko;

import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.ExtensionIdProvider;

/// Registers the services of an actor system, so that [SampoDiscovery] finds them. It begins with
/// the actor system if the configuration names it:
///
/// ```hocon
/// pekko.extensions = ["sampo.pekko.ServiceRegistration"]
/// sampo.pekko.services.shop = "10.0.0.5:7626"
/// ```
public final class ServiceRegistration extends AbstractExtensionId<RegisteredServices>
    implements ExtensionIdProvider {

  /// Called by Pekko through reflection.
  public ServiceRegistration() {}

  @Override
  public RegisteredServices createExtension(ExtendedActorSystem application) {
    return new RegisteredServices(application);
  }

  @Override
  public ServiceRegistration lookup() {
    return this;
  }
}
