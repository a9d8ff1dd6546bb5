package compatibility;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import sampo.cli.Commands;

/// The output of commands that run on a new member: a row for each line, and for each value in
/// JSON. Ids, addresses and measured numbers are left out.
final class Outputs {

  private static final String COMMANDS =
      """
      put a 1
      put a 2 --prev-kv
      put b 3 -w json
      put c 4
      get a
      get a -w json
      get a --print-value-only
      get a c --keys-only
      get a --prefix --count-only
      get a --from-key --limit 2 --order DESCEND --sort-by KEY
      get missing
      del b --prev-kv
      del b
      del c -w json --prev-kv
      get a --rev 99999999
      get
      put a 1 --lease 77
      status
      status -w json
      members
      members -w json
      member list
      member list -w json
      member remove 1
      bench put --total 20 --clients 2 --no-progress
      bench put --total 20 --clients 2 --no-progress -w json
      put d 5 -w fields
      get d -w fields
      get d --hex
      del d -w fields
      lease grant 600
      lease grant 600 -w json
      lease list
      lease timetolive 77
      lease revoke 77
      user add ann:secret
      user add bob --no-password -w json
      role add reader
      role grant-permission reader read app/ --prefix
      user grant-role ann reader
      user get ann
      user get ann --detail
      user get ann -w json
      user list
      role get reader
      role get reader -w json
      role list
      user revoke-role ann reader
      role revoke-permission reader app/ --prefix
      role delete reader
      user delete ann
      auth status
      auth status -w json
      alarm list
      alarm disarm
      compaction 2
      defrag
      status -w fields
      status -w table
      endpoint status
      endpoint status -w json
      endpoint status -w table
      endpoint health -w json
      endpoint hashkv
      endpoint hashkv -w json
      member list -w table
      version
      """;

  private static final Pattern MEASURED =
      Pattern.compile("\\b\\d+(,\\d{3})*(\\.\\d+)?( ?(ms|s|us|µs|B|kB|KB|MB|GB|MiB|KiB)\\b|/s)?");

  /// Runs one command.
  interface Program {
    Commands.Output run(List<String> words) throws Exception;
  }

  private Outputs() {}

  static List<String> of(Program program) throws Exception {
    return of(program, COMMANDS, Outputs::comparable);
  }

  /// The rows of other commands, one a line.
  ///
  /// @param comparable takes a command or the path of a value in JSON, and a line or that value;
  ///   returns the part of it that is the same in each run
  static List<String> of(Program program, String commands, BinaryOperator<String> comparable)
      throws Exception {
    var rows = new ArrayList<String>();
    for (var command : commands.lines().toList()) {
      var result = program.run(List.of(command.split(" ")));
      rows.add(command + " | exit code " + result.exitCode());
      for (var line : result.out().lines().toList()) {
        if (line.startsWith("{") || line.startsWith("[")) {
          addJson(command + " | ", JsonParser.parseString(line), comparable, rows);
        } else {
          rows.add(command + " | " + comparable.apply(command, line));
        }
      }
    }
    return rows;
  }

  private static String comparable(String command, String line) {
    if (command.matches(".*(\\.header\\..*|[rR]evision|raft_term|\\.members.*\\.name)")) {
      return "N";
    }
    var stable =
        line.replaceAll("(127\\.0\\.0\\.1|localhost):\\d+", "ADDRESS")
            .replace("-SNAPSHOT", "")
            .replaceAll("\\b[0-9a-f]{12,16}\\b|\\b\\d{12,20}\\b", "ID")
            .replaceAll("(?<=started, )\\S+(?=,)", "NAME");
    if (command.endsWith("-w table")) {
      // The widths of columns follow from their cells.
      stable = stable.replaceAll("([ ─])\\1+", "$1").replaceAll("(?<=started │ )\\S+", "NAME");
    }
    boolean isMeasured = command.matches("(bench|status|endpoint|defrag|version)\\b.*|.*-w fields");
    return isMeasured ? MEASURED.matcher(stable).replaceAll("N") : stable;
  }

  private static void addJson(
      String path, JsonElement value, BinaryOperator<String> comparable, List<String> rows) {
    switch (value) {
      case JsonObject object ->
          object
              .asMap()
              .forEach((name, each) -> addJson(path + "." + name, each, comparable, rows));
      case JsonArray array -> array.forEach(each -> addJson(path + "[]", each, comparable, rows));
      default -> rows.add(path + " = " + comparable.apply(path, value.toString()));
    }
  }
}
