package sampo.backup.archive;

import java.util.regex.Pattern;

/// The member and the cluster that files belong to. Twins have the same, so only a [Stamp] tells
/// whose a file is.
///
/// @param member its name, with `_` for each character that is unusual in a file name
public record Owner(String member, long clusterId) {

  private static final Pattern UNUSUAL = Pattern.compile("[^\\p{Alnum}._-]");

  public Owner {
    member = UNUSUAL.matcher(member).replaceAll("_");
  }

  /// The prefix of the names of its backups and of [#directory].
  public String prefix() {
    return "%s-%016x".formatted(member, clusterId);
  }

  /// The prefix of the names of its backups.
  public String backups() {
    return prefix() + "-";
  }

  /// The directory of its labels if all other files are plain local backups, with a final slash.
  /// Scripts that take the newest name in such a directory do not see it.
  public String hiddenDirectory() {
    return "." + prefix() + ".labels/";
  }

  /// The directory of its segments and labels, with a final slash.
  public String directory() {
    return prefix() + ".archive/";
  }
}
