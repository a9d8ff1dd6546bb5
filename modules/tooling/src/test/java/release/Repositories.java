package release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import runner.Programs;

/// Git repositories for the tests of this package.
final class Repositories {

  private Repositories() {}

  /// Creates an empty repository that commits whatever the user's settings of Git are.
  static Checkout create(Path directory) throws IOException {
    Programs.assumeOnPath("git");
    var checkout = new Checkout(Files.createDirectories(directory));
    checkout.git("init", "--quiet", "--initial-branch=main");
    checkout.git("config", "user.name", "test");
    checkout.git("config", "user.email", "test");
    checkout.git("config", "commit.gpgSign", "false");
    checkout.git("config", "tag.gpgSign", "false");
    checkout.git("config", "core.hooksPath", "none");
    return checkout;
  }
}
