package sampo.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Draws one command: its line, its variables and its standard input. Most are valid.
///
/// Every command names the member of the test, so none can reach the default endpoint.
final class CommandGrammar {

  /// @param command its name without abbreviations, such as `lease grant`
  /// @param etcdctl is the same as `sampo` unless `differences` has one that is accepted
  record Generated(String command, Call sampo, Call etcdctl, Set<Difference> differences) {}

  private static final Set<String> PRINT_TEXT = Set.of("compaction", "auth enable", "auth disable");

  private final Draw draw;
  private final boolean hasAuthentication;
  private final Map<String, String> variables = new TreeMap<>();
  private final Map<String, String> overridden = new TreeMap<>();
  private final String format;
  private String input = "";
  private String inputOfEtcdctl = "";

  CommandGrammar(Draw draw, boolean hasAuthentication) {
    this.draw = draw;
    this.hasAuthentication = hasAuthentication;
    format =
        draw.chance(3)
            ? draw.of("table", "yaml", "JSON")
            : draw.of("simple", "simple", "simple", "json", "json", "fields", "protobuf");
  }

  Generated command() {
    int kind = draw.below(100);
    Line line;
    if (kind < 55) {
      line = kind < 25 ? put(true) : kind < 48 ? get(true) : del(true);
    } else if (kind < 76) {
      line = txn();
    } else {
      line = kind < 83 ? lease() : kind < 89 ? user() : kind < 96 ? role() : rest();
    }
    addGlobalFlags(line);
    var words = new ArrayList<String>();
    var wordsOfEtcdctl = new ArrayList<String>();
    for (var part : line.parts(false)) {
      words.addAll(part.sampo());
      wordsOfEtcdctl.addAll(part.etcdctl());
    }
    overridden.putAll(variables);
    return new Generated(
        line.command(),
        new Call(words, overridden, input),
        new Call(wordsOfEtcdctl, variables, inputOfEtcdctl),
        draw.differences);
  }

  private Line put(boolean isCommand) {
    var line = new Line(draw, "put").argument(draw.word());
    boolean keepsValue = line.option("--ignore-value", 8);
    if (!keepsValue && isCommand && draw.chance(20)) {
      input(draw.chance(20) ? "" : draw.chance(50) ? draw.bytes(300) : draw.word() + "\n");
    } else if (!keepsValue || draw.chance(10)) {
      extra(line.argument(draw.word()));
    }
    if (draw.chance(25)) {
      line.flag("--lease", draw.lease());
    }
    line.option("--prev-kv", 30);
    line.option("--ignore-lease", 6);
    return line;
  }

  private Line get(boolean isCommand) {
    var line = keys("get", 75);
    boolean isFiltered = false;
    for (var flag :
        List.of("rev", "min-mod-rev", "max-mod-rev", "min-create-rev", "max-create-rev")) {
      if (draw.chance(10)) {
        line.flag("--" + flag, draw.number(draw.revision()));
        isFiltered |= !flag.equals("rev");
      }
    }
    for (int i = draw.of(List.of(0, 0, 0, 0, 1, 1, 2)); i > 0; i--) {
      line.flag("--limit", draw.number(draw.below(4)));
    }
    boolean hasOrder = draw.chance(20);
    if (hasOrder) {
      line.flag("--order", draw.of("ASCEND", "DESCEND", "descend", "Ascend", "DESCEND", "up"));
    }
    boolean hasTarget = draw.chance(20);
    if (hasTarget) {
      line.flag("--sort-by", draw.of("CREATE", "KEY", "MODIFY", "value", "Version", "", "MOD"));
    }
    if (draw.chance(15)) {
      line.flag("--consistency", draw.of("l", "s", "l", "s", "s", "S", ""));
    }
    boolean keys = line.option("--keys-only", 15);
    boolean count =
        line.option("--count-only", keys && !isCommand ? 0 : format.equals("fields") ? 20 : 3);
    if (!isCommand) {
      return line;
    }
    boolean isSimple = format.equals("simple");
    boolean values = line.option("--print-value-only", isSimple ? 20 : 2);
    boolean isStreamed = line.option("--stream", 10);
    if ((isStreamed && (hasOrder || hasTarget || isFiltered))
        || (count && (keys || !format.equals("fields")))
        || (values && (keys || !isSimple))) {
      draw.differences.add(Difference.READ_FLAGS);
    } else if (keys && isSimple) {
      draw.differences.add(Difference.KEYS_ONLY);
    }
    return line;
  }

  private Line del(boolean isCommand) {
    var line = keys("del", 35);
    line.option("--prev-kv", 40);
    if (line.argumentCount() > 1 && draw.chance(50)) {
      line.flagOfEtcdctl("--range=true", Difference.NO_PAUSE);
    } else if (line.argumentCount() > 1 || (isCommand && draw.chance(5))) {
      line.word("--range=1");
    }
    return line;
  }

  private Line keys(String command, int percentOfRanges) {
    var line = new Line(draw, command);
    if (draw.chance(99)) {
      line.argument(draw.word());
    }
    int kind = draw.chance(percentOfRanges) ? draw.below(4) : -1;
    if (kind == 0 || draw.chance(1)) {
      line.argument(draw.word());
      if (line.argumentCount() == 2) {
        extra(line);
      }
    }
    line.option("--from-key", kind == 1 ? 100 : 1);
    line.option("--prefix", kind > 1 ? 100 : 1);
    return line;
  }

  private Line txn() {
    var script =
        new TxnGrammar(
            draw, () -> draw.chance(50) ? put(false) : draw.chance(60) ? get(false) : del(false));
    input = script.sampo.toString();
    inputOfEtcdctl = script.etcdctl.toString();
    var line = new Line(draw, "txn");
    line.option("--interactive", 15);
    if (draw.chance(10)) {
      line.word("-i=true");
    }
    return line;
  }

  private Line lease() {
    String verb = draw.of("grant", "revoke", "timetolive", "timetolive", "list", "keep-alive");
    var line = new Line(draw, "lease", verb);
    switch (verb) {
      case "grant" -> line.argument(draw.of("600", "+700", "0900", "9000000001", "1m", "0x10", ""));
      case "list" -> {}
      default -> line.argument(draw.lease());
    }
    if (verb.equals("keep-alive")) {
      line.word("--once=true");
    }
    line.option("--keys", verb.equals("timetolive") ? 60 : 0);
    if (format.equals("protobuf")) {
      draw.differences.add(Difference.MORE_FORMATS);
    }
    return extra(line);
  }

  private Line user() {
    String verb =
        draw.of(
            "add", "add", "add", "delete", "get", "list", "passwd", "grant-role", "revoke-role");
    var line = new Line(draw, "user", verb);
    String name = draw.chance(80) ? draw.of("alice", "bob", "bob") : name();
    String password = draw.of(TwinStore.NEW_PASSWORDS);
    int way = verb.equals("add") ? draw.below(5) : verb.equals("passwd") ? 3 + draw.below(2) : -1;
    switch (way) {
      case 0 -> name += ":" + password;
      case 1 -> line.flag("--new-user-password", password);
      case 2 -> line.word("--no-password=true");
      case 3 -> input(password + "\r\n" + (draw.chance(85) ? " " + password : "other") + "\n");
      case 4 -> {
        if (password.contains(" ")) {
          password = "pw";
        }
        line.word("--interactive=false");
        input(draw.meets(Difference.EMPTY_PASSWORD, 10) ? "\n" : password + "\n");
      }
      default -> {}
    }
    if (!verb.equals("list")) {
      line.argument(name);
    }
    if (verb.endsWith("-role")) {
      line.argument(roleName());
    }
    boolean hasDetail = line.option("--detail", verb.equals("get") ? 50 : 0);
    if (format.equals("fields") && !hasDetail && (verb.equals("get") || verb.equals("list"))) {
      draw.differences.add(Difference.MORE_FORMATS);
    }
    return extra(line);
  }

  private Line role() {
    String verb = draw.of("add", "delete", "get", "get", "list", "grant", "grant", "revoke");
    boolean hasKeys = verb.equals("grant") || verb.equals("revoke");
    var line = new Line(draw, "role", hasKeys ? verb + "-permission" : verb);
    if (!verb.equals("list")) {
      line.argument(verb.equals("get") && draw.chance(15) ? "root" : roleName());
    }
    if (verb.equals("grant")) {
      line.argument(draw.of("read", "write", "readwrite", "READ", "ReadWrite", "read", "rw"));
    }
    if (!hasKeys) {
      return extra(line);
    }
    String key = draw.chance(40) ? "a" : draw.word();
    line.argument(key);
    // No argument can have the NUL byte with which etcdctl could say the same for an empty key.
    boolean hasEnd = !key.isEmpty() && draw.chance(30);
    if (hasEnd) {
      extra(line.argument(draw.word()));
    }
    line.option("--prefix", hasEnd ? 5 : 50);
    line.option("--from-key", hasEnd ? 5 : 15);
    return line;
  }

  private Line rest() {
    if (draw.chance(35)) {
      var line = new Line(draw, "compaction");
      line.option("--physical", 30);
      return extra(line.argument(draw.chance(90) ? "" + draw.revision() : draw.of("x", "", "0x5")));
    }
    if (draw.meets(Difference.UNKNOWN_SUBCOMMAND, 5)) {
      return new Line(draw, draw.of("lease", "user", "role", "auth", "alarm"), "fly");
    }
    var command =
        draw.of("auth enable", "auth disable", "auth status", "alarm list", "alarm disarm", "fly");
    if (command.equals("auth status") && format.equals("fields")) {
      draw.differences.add(Difference.MORE_FORMATS);
    }
    return extra(new Line(draw, command.split(" ")));
  }

  private String roleName() {
    return draw.chance(80) ? draw.of("reader", "reader", "writer") : name();
  }

  private String name() {
    return draw.word().replace(":", "");
  }

  private Line extra(Line line) {
    return draw.meets(Difference.EXTRA_ARGUMENT, 1) ? line.argument("more") : line;
  }

  private void input(String text) {
    input = text;
    inputOfEtcdctl = text;
  }

  private void addGlobalFlags(Line line) {
    global(line, "--endpoints", draw.of("127.0.0.1", "http://127.0.0.1", "") + ":{port}");
    if (!format.equals("simple") || draw.chance(10)) {
      global(line, draw.of("-w", "--write-out"), format);
    }
    if (format.equals("table") && !PRINT_TEXT.contains(line.command())) {
      draw.differences.add(Difference.NO_TABLE);
    }
    if (draw.chance(5)) {
      variables.put(
          "ETCDCTL_HEX",
          draw.meets(Difference.MALFORMED_VARIABLE, 10) ? "yes" : draw.of("1", "true", "F"));
    } else {
      line.option("--hex", 10);
    }
    // Long enough for a machine under load.
    global(line, "--command-timeout", draw.of("1m", "90s", "1h0.5m"));
    global(line, "--dial-timeout", draw.of("1m", "60000ms"));
    if (draw.chance(4)) {
      line.word(
          draw.of(
              "--keepalive-time=30s",
              "--keepalive-timeout=1m",
              "--max-request-bytes=4000000",
              "--max-recv-bytes=0",
              "--debug=false",
              "--insecure-transport=true",
              "--insecure-discovery",
              "--nope=1",
              "-z=1",
              "--command-timeout=soon",
              "--prefi=1"));
    }
    if (draw.chance(5)) {
      variables.put(draw.of("ETCDCTL_API", "ETCDCTL_PREFIX", "ETCDCTL_LIMIT", "ETCDCTL_REV"), "1");
    }
    if (draw.chance(hasAuthentication ? 96 : 4)) {
      addCredentials(line);
    }
  }

  private void addCredentials(Line line) {
    String user = draw.chance(90) ? "root" : "alice";
    String password = draw.chance(97) ? TwinStore.PASSWORD : "wrong";
    int way = draw.below(10);
    if (way == 0 && hasAuthentication) {
      global(line, "--auth-jwt-token", "{token}");
    } else if (way == 1 && !line.command().matches("put|user add|user passwd")) {
      global(line, "--user", user);
      input = password + "\n" + input;
      inputOfEtcdctl = password + "\n" + inputOfEtcdctl;
    } else if (way < 6) {
      global(line, "--user", user + ":" + password);
    } else {
      global(line, "--user", user);
      global(line, "--password", password);
    }
  }

  /// Sets a global flag on the command line, by its variable, or both.
  private void global(Line line, String flag, String value) {
    String name = flag.equals("-w") ? "write-out" : flag.substring(2);
    String variable = "ETCDCTL_" + name.replace('-', '_').toUpperCase(Locale.ROOT);
    if (draw.chance(40)) {
      variables.put(variable, value);
      return;
    }
    line.flag(flag, value);
    if (draw.meets(Difference.FLAG_AND_VARIABLE, 1)) {
      overridden.put(variable, "overridden");
    }
  }
}
