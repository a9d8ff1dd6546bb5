package sampo.remedy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.config.HttpUrl;

/// The shell text of a [Step], for each [Supervisor.Kind].
final class CommandText {

  /// A step cannot be written as a command.
  static final class NoCommand extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoCommand() {
      super(null, null, false, false);
    }
  }

  /// Text that needs no quotes in a shell or in a file of variables, except for its brackets.
  private static final Pattern PLAIN = Pattern.compile("(?!-)[\\w.:@=,/+\\[\\]-]*");

  private static final Set<String> OWN_MACHINE =
      Set.of("localhost", "127.0.0.1", "::1", "0.0.0.0", "::");

  private static final String NOW = "$(date -u +%FT%TZ)";

  private final String dataDir;

  CommandText(String dataDir) {
    this.dataDir = dataDir;
  }

  private static String word(String text) {
    if (!PLAIN.matcher(text).matches()) {
      throw new NoCommand();
    }
    return text.contains("[") ? '"' + text + '"' : text;
  }

  private static String host(String address) {
    return word(HttpUrl.ofAddress(address).host().replaceAll("[\\[\\]]", ""));
  }

  private static String hosts(List<String> members) {
    return members.stream().map(CommandText::host).distinct().collect(Collectors.joining(" "));
  }

  private static String add(Step.Add add) {
    return "sampo member add %s --peer-urls=%s".formatted(word(add.name()), word(add.peerUrl()));
  }

  private String directory() {
    return word(dataDir + "/member");
  }

  private String aside() {
    return word(dataDir + "/member.before");
  }

  /// The changes of files while a member is stopped.
  private List<String> preparation(Step.Restart restart) {
    if (restart.empties()) {
      return List.of(
          "{ test ! -e %1$s || mv -T --backup=numbered %1$s %2$s; }"
              .formatted(directory(), aside()));
    }
    // The same file tells that a value is void, and that a continuation was interrupted.
    return restart.settings().stream().anyMatch(Setting.ContinueFrom.class::isInstance)
        ? List.of(
            "{ grep -qs forcing %1$s || rm -f %1$s; }"
                .formatted(word(dataDir + "/member/continue-from")))
        : List.of();
  }

  private String variables(Step.Restart restart) {
    var lines = new LinkedHashMap<>(Map.of("", "INITIAL_CLUSTER_STATE=auto"));
    restart.settings().stream()
        .flatMap(this::variables)
        .forEach(line -> lines.put(line.substring(0, line.indexOf('=')), line));
    return "SAMPO_" + String.join(" SAMPO_", lines.values());
  }

  private Stream<String> variables(Setting setting) {
    return switch (setting) {
      case Setting.Members(var value) -> Stream.of("INITIAL_CLUSTER=" + word(value));
      case Setting.AllMembers() -> Stream.of("INITIAL_CLUSTER=${MEMBERS:?NAME=URL of all members}");
      case Setting.ContinueFrom(var survivor) ->
          Stream.of("CONTINUE_FROM=" + word(survivor.toString()));
      case Setting.NoSurvivor() -> Stream.of("CONTINUE_FROM=");
      case Setting.RestoreNewest() ->
          Stream.concat(Stream.of("AUTO_RESTORE=true"), declaration("", "", ""));
      case Setting.RestoreTimeline(var timeline, var to) ->
          Stream.concat(Stream.of("AUTO_RESTORE=true"), declaration(word(timeline), word(to), NOW));

      case Setting.AcceptLoss() ->
          Stream.of("INITIAL_SNAPSHOT_ACCEPT_LOSS=true", "INITIAL_SNAPSHOT_DECLARED_AT=" + NOW);
    };
  }

  /// An empty value replaces that of an earlier recovery.
  private static Stream<String> declaration(String timeline, String to, String at) {
    return Stream.of("=", "_TIMELINE=" + timeline, "_TO=" + to, "_DECLARED_AT=" + at)
        .map("INITIAL_SNAPSHOT"::concat);
  }

  // -- systemd

  /// Members that are emptied stop first, or one could join the others of its side again.
  List<String> withSystemd(List<Step> steps) {
    var emptied = new ArrayList<String>();
    for (Step step : steps) {
      if (step instanceof Step.Restart restart && restart.empties()) {
        emptied.addAll(restart.members());
      }
    }
    var parts = new ArrayList<String>();
    if (emptied.size() > 1) {
      parts.add(ssh(emptied, "systemctl stop sampo"));
    }
    steps.forEach(step -> parts.add(withSystemd(step)));
    return parts;
  }

  private String withSystemd(Step step) {
    return switch (step) {
      case Step.Start(var members) -> ssh(members, "systemctl start --no-block sampo");
      case Step.Retire(var member) -> ssh(List.of(member), "systemctl disable --now sampo");
      case Step.ByHand _ -> throw new NoCommand();
      case Step.Add add -> add(add);
      case Step.Restart restart -> {
        var lines = new ArrayList<>(List.of("systemctl stop sampo"));
        lines.addAll(preparation(restart));
        lines.add("printf \"%%s\\n\" %s >>/etc/sampo/recovery".formatted(variables(restart)));
        lines.add("systemctl start --no-block sampo");
        // Only the administrator's shell has this variable.
        var script = String.join(" && ", lines).replaceAll("\\$\\{MEMBERS[^}]*}", "'\"$0\"'");
        yield ssh(restart.members(), "'" + script + "'");
      }
    };
  }

  /// An address such as that of the package's first member would name the administrator's machine.
  private static String ssh(List<String> members, String command) {
    if (members.stream().map(CommandText::host).anyMatch(OWN_MACHINE::contains)) {
      throw new NoCommand();
    }
    return members.size() == 1
        ? "ssh root@%s %s".formatted(hosts(members), command)
        : "for host in %s; do ssh root@$host %s; done".formatted(hosts(members), command);
  }

  // -- Kubernetes

  /// Emptying a pod would delete its data, and the chart sets the members itself.
  String inKubernetes(Step step) {
    return switch (step) {
      case Step.Add add -> add(add);
      case Step.Start _, Step.Retire _, Step.ByHand _ -> throw new NoCommand();
      case Step.Restart(var members, boolean empties, var settings) -> {
        String values =
            settings.stream().flatMap(CommandText::values).collect(Collectors.joining(" "));
        if (empties || values.isEmpty()) {
          throw new NoCommand();
        }
        yield "helm upgrade%s \"${RELEASE:?}\" \"${CHART:?}\" --reuse-values %s && %s"
            .formatted(namespace(members), values, kubectl("delete pod", members));
      }
    };
  }

  private static Stream<String> values(Setting setting) {
    return switch (setting) {
      case Setting.Members _, Setting.AllMembers _, Setting.RestoreNewest _ -> Stream.of();
      case Setting.NoSurvivor() -> Stream.of("--set-string recovery.continueFrom=");
      case Setting.ContinueFrom(var survivor) ->
          Stream.of("--set-string recovery.continueFrom=" + word(survivor.toString()));
      case Setting.RestoreTimeline(var timeline, var to) ->
          Stream.of("timeline=" + word(timeline), "restoreTo=" + word(to), "declaredAt=" + NOW)
              .map("--set-string recovery."::concat);
      case Setting.AcceptLoss() ->
          Stream.of("--set recovery.acceptLoss=true", "--set-string recovery.declaredAt=" + NOW);
    };
  }

  private static String kubectl(String verb, List<String> members) {
    var pods = members.stream().map(each -> host(each).split("\\.", -1)[0]).toList();
    return "kubectl%s %s %s".formatted(namespace(members), verb, String.join(" ", pods));
  }

  /// The host of a pod is `POD.SERVICE.NAMESPACE.svc`, or a beginning of that.
  private static String namespace(List<String> members) {
    String[] labels = host(members.getFirst()).split("\\.", -1);
    return labels.length > 2 ? " -n " + labels[2] : "";
  }

  // -- any other supervisor

  /// Only the operator knows how to start and stop these members.
  static String withoutSupervisor(Step step) {
    if (step instanceof Step.Add add) {
      return add(add);
    }
    throw new NoCommand();
  }
}
