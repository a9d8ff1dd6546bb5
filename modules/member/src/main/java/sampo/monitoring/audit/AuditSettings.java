package sampo.monitoring.audit;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;

/// The settings below `sampo.audit`.
///
/// @param file null for no audit log
/// @param reads whether requests that only read keys are recorded
/// @param writes whether requests that may write keys are recorded
/// @param users the users whose requests are recorded; empty for all
/// @param prefixes the prefixes of the keys whose requests are recorded; empty for all
/// @param maxBytes the size at which the next file begins
/// @param files the number of files that are kept
public record AuditSettings(
    @Nullable Path file,
    boolean reads,
    boolean writes,
    Set<String> users,
    List<ByteString> prefixes,
    long maxBytes,
    int files) {

  /// No audit log.
  static final AuditSettings OFF = new AuditSettings(null, false, false, Set.of(), List.of(), 0, 1);

  public AuditSettings {
    users = Set.copyOf(users);
    prefixes = List.copyOf(prefixes);
  }

  /// @param file the configuration of a member, with sizes in bytes
  /// @throws com.typesafe.config.ConfigException if a value is malformed
  public static AuditSettings of(Config file) {
    var audit = file.getConfig("sampo.audit");
    var path = audit.getString("file");
    return new AuditSettings(
        path.isBlank() ? null : Path.of(path).toAbsolutePath(),
        audit.getBoolean("reads"),
        audit.getBoolean("writes"),
        Set.copyOf(audit.getStringList("users")),
        audit.getStringList("prefixes").stream().map(ByteString::copyFromUtf8).toList(),
        audit.getBytes("max-file-size"),
        audit.getInt("files"));
  }

  /// Whether a request is recorded.
  boolean includes(String user, AuditedRequest request) {
    return (users.isEmpty() || users.contains(user) || users.contains(request.target()))
        && (request.keys().isEmpty() || request.keys().stream().anyMatch(this::includes));
  }

  private boolean includes(AuditedRequest.Access access) {
    return (access.writes() ? writes : reads)
        && (prefixes.isEmpty()
            || prefixes.stream().anyMatch(prefix -> overlap(prefix, access.range())));
  }

  private static boolean overlap(ByteString prefix, KeyRange keys) {
    var range = keys.toSpan();
    var end = KeyRange.endOfPrefix(prefix);
    return (end.equals(KeyRange.ZERO_BYTE) || KeyRange.isLess(range.from(), end))
        && (range.to() == null || KeyRange.isLess(prefix, range.to()));
  }
}
