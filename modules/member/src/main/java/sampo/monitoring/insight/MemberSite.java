package sampo.monitoring.insight;

import com.google.protobuf.ByteString;
import java.util.Objects;
import java.util.regex.Pattern;
import sampo.remedy.Supervisor;
import sampo.util.text.Characters;

/// The place where a member runs. It turns a command for that place into one that an administrator
/// can paste into the own shell.
///
/// @param host the name or address of the machine; empty if clients reach it only locally
/// @param name that of the unit, the pod or the container; empty for a plain process
/// @param namespace that of a pod; otherwise empty
/// @param settingsFile the `--config-file`; empty if there is none
/// @param isOfInit whether the member has the files of `sampo init`
/// @param dataDir an absolute path
public record MemberSite(
    Kind kind,
    String host,
    String name,
    String namespace,
    long pid,
    String settingsFile,
    boolean isOfInit,
    String dataDir) {

  /// The program that has started a member.
  public enum Kind {
    SYSTEMD,
    POD,
    CONTAINER,
    PROCESS
  }

  /// The machine of a member whose release does not report one.
  static final MemberSite UNKNOWN = new MemberSite(Kind.PROCESS, "", "", "", 0, "", false, "");

  /// Sets `$dir` to the directory of `sampo init` whose `admin/env` the shell has read. The default
  /// directory may be that of another cluster, as beside a staging copy.
  static final String IN_DIRECTORY = "dir=${ETCDCTL_CERT%/admin/cert.pem} && ";

  /// Follows [#IN_DIRECTORY].
  static final String INIT = "sampo init --dir \"$dir\"";

  private static final Pattern PLAIN = Pattern.compile("[\\w./@:,=+-]+");

  /// A later release may report a kind that this one does not know.
  public MemberSite {
    kind = Objects.requireNonNullElse(kind, Kind.PROCESS);
  }

  /// The way in which the members of its cluster are restarted with other settings.
  public Supervisor supervisor() {
    boolean isShipped = name.equals("sampo") && settingsFile.equals("/etc/sampo/sampo.yml");
    return new Supervisor(
        switch (kind) {
          case SYSTEMD -> isShipped ? Supervisor.Kind.SYSTEMD : Supervisor.Kind.OTHER;
          case POD -> Supervisor.Kind.STATEFUL_SET;
          case CONTAINER, PROCESS -> Supervisor.Kind.OTHER;
        },
        dataDir);
  }

  /// Runs a command that needs the files of the member, and only the programs of a minimal Linux.
  public String run(String command) {
    return switch (kind) {
      case SYSTEMD, PROCESS -> overSsh(command);
      case POD ->
          "kubectl%s exec %s -- sh -c %s"
              .formatted(
                  namespace.isEmpty() ? "" : " -n " + word(namespace), word(name), word(command));
      case CONTAINER -> "docker exec " + word(name) + " sh -c " + word(command);
    };
  }

  /// Installs the files that `sampo init` has written for a member. Follows [#IN_DIRECTORY].
  String install(String member) {
    String directory = "\"$dir\"/" + word(member);
    return host.isEmpty()
        ? directory + "/install"
        : "scp -r %s %s && %s"
            .formatted(
                directory,
                word("root@" + (host.contains(":") ? "[" + host + "]" : host) + ":"),
                overSsh(word(member + "/install")));
  }

  private String overSsh(String command) {
    return host.isEmpty() ? command : "ssh " + word("root@" + host) + " " + word(command);
  }

  /// A text as one word of a shell.
  public static String word(String text) {
    return PLAIN.matcher(text).matches() ? text : quoted(ByteString.copyFromUtf8(text));
  }

  /// Bytes as one word of a shell. Those that a terminal would not show are escaped.
  private static String quoted(ByteString bytes) {
    String text = bytes.toStringUtf8();
    if (bytes.isValidUtf8() && text.codePoints().noneMatch(Characters::isInvisible)) {
      return "'" + text.replace("'", "'\\''") + "'";
    }
    var escaped = new StringBuilder("$'");
    for (byte one : bytes.toByteArray()) {
      String character = Character.toString(one & 0xff);
      escaped.append(PLAIN.matcher(character).matches() ? character : "\\x%02x".formatted(one));
    }
    return escaped + "'";
  }
}
