package sampo.archive;

import java.util.regex.Pattern;

/// The member and the cluster that files belong to. Only that member writes and deletes them.
///
/// @param member its name, with `_` for each character that is unusual in a file name
public record Owner(String member, long clusterId) {

  private static final Pattern UNUSUAL = Pattern.compile("[^\\p{Alnum}._-]");

  public Owner {
    member = UNUSUAL.matcher(member).replaceAll("_");
  }

  /// The prefix of the names of its backups.
  public String backups() {
    return "%s-%016x-".formatted(member, clusterId);
  }

  /// The directory of its segments and labels, with a final slash.
  public String directory() {
    return "%s-%016x.archive/".formatted(member, clusterId);
  }
}
