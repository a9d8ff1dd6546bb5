package sampo.tools.init;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import sampo.config.InvalidSettings;
import sampo.tls.ClientContext;
import sampo.util.text.Verbatim;

/// The applications of a cluster. Their directories are outside of `admin`, and are given away, so
/// `admin/clients` lists them: a renewal must not skip one.
final class Clients {

  private static final String LIST = "admin/clients";
  private static final String HEADING =
      "# NAME=USER for each application. To retire one, delete its line and its directory.\n";

  /// The user in a client's certificate is also the name of its directory.
  private static final Pattern NAME = Pattern.compile("\\w[\\w.:@-]{0,63}");

  private Clients() {}

  /// Plans the list.
  ///
  /// @return the clients that get files in this run, each with the user in its certificate
  static Map<String, String> plan(PlannedFiles files, InitRequest request, Warnings warnings)
      throws IOException {
    var users = inDirectories(files);
    request.users().forEach(name -> add(users, name, name));
    request.passwordClients().forEach(name -> add(users, name, ""));
    var all = new TreeMap<String, String>();
    if (files.has(LIST)) {
      files
          .lines(LIST, line -> parse(line, users))
          .forEach(one -> all.put(one.getKey(), one.getValue()));
    }
    all.putAll(users);
    if (!all.isEmpty()) {
      files.put(
          LIST,
          all.entrySet().stream()
              .filter(one -> NAME.matcher(one.getKey()).matches())
              .map(one -> one.getKey() + "=" + one.getValue() + "\n")
              .collect(Collectors.joining("", HEADING, "")));
    }
    if (!request.renew() && request.caStep() == null) {
      return users;
    }
    all.keySet().stream()
        .filter(name -> !users.containsKey(name))
        .forEach(name ->
            warnings.add(
                "%s was missing, and has a new key: its application needs all its files. If"
                    + " that is retired, delete the directory, and its line in %s.",
                files.path("clients/" + name), files.path(LIST)));
    return all;
  }

  /// @param certified the users in the certificates that exist, which count instead of the line
  private static Map.Entry<String, String> parse(String line, Map<String, String> certified) {
    String[] parts = Verbatim.withoutComment(line).split("\\h*=\\h*", 2);
    if (parts.length < 2 || !NAME.matcher(parts[0]).matches()) {
      throw new InvalidSettings("expected NAME=USER, or NAME= for a client with a password");
    }
    var doubt =
        Verbatim.doubt(parts[1])
            .or(() -> Optional.of("has a # or a ;").filter(_ -> parts[1].matches(".*[#;].*")));
    if (doubt.isPresent() && !certified.containsKey(parts[0])) {
      throw new InvalidSettings(
          "the user %s: write only its name, and a space and # before a comment"
              .formatted(doubt.get()));
    }
    return Map.entry(parts[0], parts[1]);
  }

  private static Map<String, String> inDirectories(PlannedFiles files) throws IOException {
    var users = new TreeMap<String, String>();
    if (files.has("clients")) {
      try (var all = Files.list(files.path("clients"))) {
        all.filter(one -> Files.exists(one.resolve("cert.pem")))
            .forEach(one ->
                users.put(
                    one.getFileName().toString(),
                    ClientContext.commonName(one.resolve("cert.pem"))));
      }
    }
    return users;
  }

  private static void add(Map<String, String> users, String name, String user) {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidSettings(
          ("\"%s\" is no name of a client: use up to 64 of A-Z, a-z, 0-9 and _, and after"
                  + " the first also .:@-")
              .formatted(name));
    }
    if (!users.computeIfAbsent(name, _ -> user).equals(user)) {
      throw new InvalidSettings(
          name + " cannot be both a --client and a --password-client: use another name");
    }
  }
}
