package simulation;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import sampo.config.HttpUrl;
import sampo.config.RestoreSettings;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;
import sampo.raft.MemberId;
import sampo.remedy.Supervisor;

/// The administrator's shell in a [Life]. It runs the commands that Sampo prints for the shipped
/// unit, and fails for one that it does not know.
final class LifeShell {

  static final Supervisor SUPERVISOR = new Supervisor(Supervisor.Kind.SYSTEMD, "/data");

  private static final String SCRIPT = "('(?:[^']|'\"[^\"]*\"')*+'|[^;]+)";
  private static final Pattern PART =
      Pattern.compile(
          "\\G(?:ssh root@(\\S+) %1$s|for host in ([^;]+); do ssh root@\\$host %1$s; done"
                  .formatted(SCRIPT)
              + "|sampo member (add|remove) ([^;]+))(?:; |$)");
  private static final Pattern VARIABLE =
      Pattern.compile("SAMPO_(\\w+)=(\\$\\(.*?\\)|'\".*?\"'|\\S*)");

  private final Installation cluster;
  private final Life life;

  LifeShell(Installation cluster) {
    this.cluster = cluster;
    this.life = cluster.life;
  }

  /// Whether this shell knows a command. The others save backups.
  static boolean acts(String command) {
    return PART.matcher(command).find();
  }

  /// The machines that a command logs in to.
  List<LifeHost> machines(String command) {
    return PART.matcher(command)
        .results()
        .filter(part -> part.group(5) == null)
        .flatMap(part -> hosts(part.group(1) == null ? part.group(3) : part.group(1)).stream())
        .toList();
  }

  private List<LifeHost> hosts(String names) {
    return Arrays.stream(names.split(" ", -1))
        .map(name -> cluster.hosts.get(name + ":2380"))
        .filter(host -> host != null)
        .toList();
  }

  void run(String command) {
    var parts = PART.matcher(command);
    int end = 0;
    for (; parts.find(); end = parts.end()) {
      if (parts.group(5) != null) {
        changeMembers(parts.group(5), parts.group(6));
        continue;
      }
      int first = parts.group(1) == null ? 3 : 1;
      for (LifeHost host : hosts(parts.group(first))) {
        String script = parts.group(first + 1).replaceAll("^'|'$", "");
        if (!host.isGone) {
          Arrays.stream(script.split(" && ", -1)).forEach(line -> run(host, line));
        }
      }
    }
    if (end != command.length()) {
      throw new IllegalArgumentException("unknown command: " + command.substring(end));
    }
  }

  private void changeMembers(String verb, String arguments) {
    life.count("operator", "member " + verb);
    cluster
        .leader()
        .ifPresent(leader -> {
          if (verb.equals("add")) {
            leader.members.join(List.of(arguments.replaceFirst(".*--peer-urls=", "")));
          } else {
            var _ = leader.remove(new MemberId(Long.parseUnsignedLong(arguments, 16)));
          }
        });
  }

  private void run(LifeHost host, String line) {
    if (line.equals("systemctl stop sampo")) {
      host.stop();
      host.isStopped = true;
    } else if (line.equals("systemctl start --no-block sampo")) {
      if (host.isStopped) {
        host.restart();
      }
    } else if (line.equals("systemctl disable --now sampo")) {
      life.count(host, "removed members switched off");
      host.destroy();

    } else if (line.startsWith("{ test ! -e /data/member || mv ")) {

      host.moveAside();
    } else if (line.startsWith("{ grep -qs forcing /data/member/continue-from || rm -f ")) {
      if (host.directory != null) {
        host.directory.voided = "";
      }
    } else if (line.startsWith("printf ") && line.endsWith(" >>/etc/sampo/recovery")) {
      var variables = new HashMap<String, String>();
      VARIABLE.matcher(line).results().forEach(each -> variables.put(each.group(1), each.group(2)));
      set(host, variables);
    } else {
      throw new IllegalArgumentException("unknown command: " + line);
    }
  }

  private void set(LifeHost host, Map<String, String> variables) {
    var old = host.restore;
    String at = variables.getOrDefault("INITIAL_SNAPSHOT_DECLARED_AT", old.declaredAt());
    host.restore =
        new RestoreSettings(
            old.automatic() || variables.containsKey("AUTO_RESTORE"),
            variables.getOrDefault("INITIAL_SNAPSHOT", old.snapshot()),
            variables.getOrDefault("INITIAL_SNAPSHOT_TO", old.to()),
            variables.getOrDefault("INITIAL_SNAPSHOT_TIMELINE", old.timeline()),
            "",
            at.startsWith("$(date ")
                ? Instant.ofEpochMilli(life.millis()).atOffset(ZoneOffset.UTC).toString()
                : at,
            old.acceptsLoss() || variables.containsKey("INITIAL_SNAPSHOT_ACCEPT_LOSS"));
    if (host.restore.automatic() && host.location == null) {
      throw new IllegalArgumentException(host + " rejects --auto-restore without --backup-dir");
    }
    host.state =
        ClusterState.valueOf(variables.get("INITIAL_CLUSTER_STATE").toUpperCase(Locale.ROOT));
    if ("".equals(variables.get("CONTINUE_FROM"))) {
      host.survivor = null;
    } else if (variables.containsKey("CONTINUE_FROM")) {
      host.survivor = Survivor.parse(variables.get("CONTINUE_FROM"));
      life.count(
          host,
          "remedy --continue-from" + variables.get("CONTINUE_FROM").replaceFirst("[^:]*", ""));
    }
    if (variables.containsKey("INITIAL_SNAPSHOT_ACCEPT_LOSS")) {
      life.count(host, "remedy --initial-snapshot-accept-loss");
    }
    if (variables.containsKey("INITIAL_CLUSTER")) {
      host.listed = members(variables.get("INITIAL_CLUSTER"));
    }
  }

  /// The operator knows which machines there are.
  private Map<String, List<HttpUrl>> members(String value) {
    if (value.contains("${MEMBERS")) {
      return cluster.listOfAll();
    }
    var members = new LinkedHashMap<String, List<HttpUrl>>();
    for (String member : value.split(",", -1)) {
      String[] parts = member.split("=", 2);
      members.put(parts[0], List.of(HttpUrl.parse(parts[1])));
    }
    return members;
  }
}
