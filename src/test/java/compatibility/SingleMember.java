package compatibility;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import sampo.cli.Commands;
import sampo.fixture.Nodes;

/// A complete member in this JVM for the tests of one class. Unlike that of `@Sampo`, it has
/// timeouts that outlast a suspension of the JVM.
final class SingleMember implements BeforeAllCallback, AfterAllCallback {

  private Nodes nodes;

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    nodes = new Nodes();
    nodes.startCluster(1);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    nodes.close();
  }

  String endpoint() {
    return nodes.flags(0).endpoint();
  }

  URI resolve(String path) {
    return URI.create(nodes.clientUrl(0) + path);
  }

  Commands.Output command(List<String> words) throws Exception {
    return Commands.output(endpoint(), words);
  }
}
