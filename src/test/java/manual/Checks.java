package manual;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The rules that hold after each procedure. Etcd's own client reads the members and the keys.
final class Checks {

  /// A finding that needs action, and the command below it.
  private static final Pattern ADVICE = Pattern.compile("(?m)^(?:WARNING|CRITICAL) .*\\n {4}(.+)");

  /// The code of a finding that needs action.
  private static final Pattern CODE = Pattern.compile("(?m)^(?:WARNING|CRITICAL) .*\\((\\S+)\\)$");

  /// A command below a finding, or a second one in its text.
  private static final Pattern OFFER = Pattern.compile("(?m)(?<=^ {4}).+|(?<=run `)[^`]+");

  private static final String IS_IN_SERVICE =
      "systemctl is-enabled sampo && systemctl is-active sampo && . /etc/sampo/env && etcdctl get"
          + " a";

  /// The words of the commands in a text whose condition holds in all procedures, and whose cost is
  /// accepted.
  private static final List<String> CHOICES =
      List.of("--make-current", "--root-password-file", "--renew");

  private static final int DOCTOR_ROUNDS = 12;

  private final Site site;
  private final Shell shell;

  Checks(Site site, Shell shell) {
    this.site = site;
    this.shell = shell;
    shell.run(". cluster/admin/env; " + Operator.TIMEOUTS);
  }

  /// The members are exactly these machines, at their present addresses, and start after a reboot.
  /// Root can log in on each.
  void members(List<Integer> voters, List<Integer> learners) {
    var all = Stream.concat(voters.stream(), learners.stream()).toList();
    var expected = all.stream().map(one -> describe(one, learners.contains(one))).collect(toSet());
    shell.await(
        etcdctl(voters, "member list"),
        result -> result.succeeded() && listed(result.output()).equals(expected));
    for (int machine : all) {
      shell.await(
          "ssh root@%s %s"
              .formatted(site.machines().address(machine), Shell.quoted(IS_IN_SERVICE)));
    }
  }

  private String describe(int machine, boolean isLearner) {
    return "m%d [\"http://%s:2380\"] [\"https://%2$s:2379\"] %b"
        .formatted(machine, site.machines().address(machine), isLearner);
  }

  private static Set<String> listed(String output) {
    return elements(Writer.response(output), "members")
        .map(one ->
            "%s %s %s %b"
                .formatted(
                    one.has("name") ? one.get("name").getAsString() : "",
                    one.get("peerURLs"),
                    one.get("clientURLs"),
                    one.has("isLearner")))
        .collect(toSet());
  }

  /// The application writes, and each member has the writes of the [Ledger] in the same cluster.
  void writes(List<Integer> members) {
    site.writer().awaitWrite();
    site.writer().paused(() -> members.forEach(this::hasTheWrites));
  }

  void hasTheWrites(int machine) {
    var response =
        Writer.response(shell.await(etcdctl(List.of(machine), "get --prefix " + Writer.PREFIX)));
    assertThat(response.getAsJsonObject("header").get("cluster_id").getAsString())
        .as("the cluster of m%d", machine)
        .isEqualTo(site.ledger().last().cluster());
    site.ledger()
        .verify(
            elements(response, "kvs")
                .map(one -> Base64.getDecoder().decode(one.get("key").getAsString()))
                .map(key -> new String(key, StandardCharsets.UTF_8))
                .collect(toSet()));
  }

  private String etcdctl(List<Integer> machines, String command) {
    return "ETCDCTL_ENDPOINTS=%s etcdctl %s -w json"
        .formatted(site.machines().endpoints(machines), command);
  }

  private static Stream<JsonObject> elements(JsonObject response, String name) {
    return response.has(name)
        ? response.getAsJsonArray(name).asList().stream().map(JsonElement::getAsJsonObject)
        : Stream.empty();
  }

  void pasteOffer(String words) {
    var result = shell.await("sampo doctor", said -> offer(said.output(), words).isPresent());
    shell.run(offer(result.output(), words).orElseThrow());
  }

  private static Optional<String> offer(String output, String words) {
    var commands = OFFER.matcher(output).results().map(MatchResult::group);
    return commands.filter(command -> command.contains(words)).findFirst();
  }

  /// `doctor` exits with 0. The operator does nothing for that but paste the commands that it
  /// prints, each once, and only if its findings have stayed the same for a while.
  void doctor() {
    var pasted = new HashSet<String>();
    List<String> before = List.of();
    for (int round = 1; round < DOCTOR_ROUNDS; round++) {
      var result = shell.attempt("sampo doctor --production --wait 20s");
      if (result.succeeded()) {
        return;
      }
      var advice = ADVICE.matcher(result.output()).results().map(one -> one.group(1)).toList();
      if (hasAwaitedItsFindings(result.output()) && (result.code() == 1 || advice.equals(before))) {

        Stream.concat(
                advice.stream(),
                CHOICES.stream().flatMap(words -> offer(result.output(), words).stream()))
            .filter(pasted::add)
            .findFirst()
            .ifPresent(shell::run);
      }
      before = advice;
    }
    shell.run("sampo doctor --production --wait 20s");
  }

  /// Whether `doctor --wait` has had the same findings from its beginning to its end. It prints a
  /// line for each change of them, but only while a member reports, and none for its last round.
  static boolean hasAwaitedItsFindings(String output) {
    var awaited = output.lines().filter(line -> line.startsWith("Waiting: ")).toList();
    return awaited.size() == 1
        && List.of(awaited.getFirst().split("[:,] ", -1))
            .containsAll(CODE.matcher(output).results().map(one -> one.group(1)).toList());
  }
}
