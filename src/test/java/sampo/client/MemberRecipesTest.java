package sampo.client;

import java.net.URI;
import org.junit.jupiter.api.Tag;
import sampo.junit.Sampo;

/// The recipes on a real member, with one client over gRPC and one over Pekko remoting.
///
/// This class finds a recipe that breaks its model on Sampo, or between the two transports.
@Sampo
@Tag("slow")
final class MemberRecipesTest extends RecipeRules {

  private final URI url;
  private final SampoClient overRemoting;

  MemberRecipesTest(URI url, SampoClient overRemoting) {
    this.url = url;
    this.overRemoting = overRemoting.withTimeout(TIMEOUT);
  }

  @Override
  String endpoint() {
    return url.toString();
  }

  @Override
  SampoClient other() {
    // A client that has never reached a member gives up early on a busy machine.
    await(() -> get(overRemoting.status().handle((_, failure) -> failure == null)));
    return overRemoting;
  }
}
