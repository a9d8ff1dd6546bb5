package sampo.cli.connect;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.cli.process.InputLines;
import sampo.cli.process.Keyboard;
import sampo.cli.text.RawText;
import sampo.tools.client.Login;

/// The user of a client command, with etcdctl's flags and environment variables.
public final class UserOptions {

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      description = "The user; a missing password is read from standard input.")
  private @Nullable String user;

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      description = "The user's password; then --user is the whole name.")
  private @Nullable String password;

  @Option(
      names = "--auth-jwt-token",
      paramLabel = "TOKEN",
      description = "Authenticate with this token instead of a user and a password.")
  private String token = "";

  /// @return null without a user
  @Nullable Login login(ClientOptions options) {
    if (!token.isEmpty()) {
      if (!token.strip().matches("[!-~]+")) {
        throw options.misuse("--auth-jwt-token has characters that no token has");
      }
      return Login.withToken(token.strip());
    }
    if (user != null
        && !user.isEmpty()
        && !user.contains(":")
        && (password == null || password.isEmpty())) {
      // A command may connect several times, but can read the password only once.
      password = asked("--user", user, options);
    }
    return login("--user", user, password, options);
  }

  /// @param flag the name of the flag for the user, for messages
  /// @return null without a user
  public static @Nullable Login login(
      String flag, @Nullable String user, @Nullable String password, ClientOptions options) {
    if (user == null || user.isEmpty()) {
      return null;
    }
    if (password != null && !password.isEmpty()) {
      return new Login(user, password);
    }
    int colon = user.indexOf(':');
    return colon < 0
        ? new Login(user, asked(flag, user, options))
        : new Login(user.substring(0, colon), user.substring(colon + 1));
  }

  private static String asked(String flag, String name, ClientOptions options) {
    String typed = options.checked(() -> read("Password: "));
    if (typed.isEmpty()) {
      throw options.misuse(flag + "=" + name + " without a password, and none on standard input");
    }
    return typed;
  }

  /// Reads a line of standard input, which a terminal does not show. As in etcdctl, the prompt goes
  /// to standard output.
  ///
  /// @return empty at the end of the input
  /// @throws IllegalArgumentException if the line is not UTF-8
  public static String read(String prompt) {
    if (Keyboard.isThere()) {
      // Needs no stty, which a container may lack.
      char[] typed = Objects.requireNonNull(System.console()).readPassword("%s", prompt);
      return typed == null ? "" : new String(typed);
    }
    String line;
    try (var _ = Keyboard.isInput() ? Keyboard.withoutEcho() : null) {
      System.out.print(prompt);
      System.out.flush();
      line = new InputLines(System.in).next();
    }
    if (!prompt.isEmpty()) {
      System.out.println();
    }
    if (line != null && !RawText.isUtf8(line)) {
      throw new IllegalArgumentException("a password must be text in UTF-8");
    }
    return line == null ? "" : line;
  }
}
