package sampo.cli;

import java.io.Console;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.tools.probe.Login;

/// The user of a client command, with etcdctl's flags and environment variables.
final class UserOptions {

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      description = "User to log in as; without a password it is asked for.")
  private @Nullable String user;

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      description = "The user's password; then --user is the whole name.")
  private @Nullable String password;

  /// @return null without a user
  @Nullable Login login(ClientOptions options) {
    return login("--user", user, password, options);
  }

  /// @param flag the name of the flag for the user, for messages
  /// @return null without a user
  static @Nullable Login login(
      String flag, @Nullable String user, @Nullable String password, ClientOptions options) {
    if (user == null || user.isEmpty()) {
      return null;
    }
    if (password != null && !password.isEmpty()) {
      return new Login(user, password);
    }
    int colon = user.indexOf(':');
    return colon < 0
        ? new Login(user, asked(flag, user, System.console(), options))
        : new Login(user.substring(0, colon), user.substring(colon + 1));
  }

  private static String asked(
      String flag, String name, @Nullable Console console, ClientOptions options) {
    char[] typed =
        console != null && console.isTerminal() ? console.readPassword("Password: ") : null;
    if (typed == null) {
      throw options.misuse(
          flag + "=" + name + " without a password, and no terminal to ask for it");
    }
    return new String(typed);
  }
}
