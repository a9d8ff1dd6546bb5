package sampo.cli.admin;

import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.UserOptions;

/// Reads the new password of a user from standard input: twice with prompts, or once without.
final class NewPassword {

  @Option(
      names = "--interactive",
      arity = "0..1",
      defaultValue = "true",
      fallbackValue = "true",
      description = "false: read the password once, without a prompt.")
  private boolean asks;

  String of(String user, ClientOptions options) {
    var password =
        options.checked(() -> UserOptions.read(asks ? "Password of " + user + ": " : ""));
    if (password.isEmpty()) {
      throw options.misuse("empty password: type one, or give it on standard input");
    }
    String again = "Type password of " + user + " again for confirmation: ";
    if (asks && !password.equals(options.checked(() -> UserOptions.read(again)))) {
      throw options.misuse(
          "given passwords are different; with --interactive=false, the password is read once");
    }
    return password;
  }
}
