package sampo.backup.archive;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of a file which says that a member has seen files of its timeline that are not of its
/// log. It tells a fork apart after the member's lineage has dropped the epochs of that time.
///
/// The name is `fork-EPOCH-AFTER`, with the epoch in hexadecimal. The file is beside the labels,
/// and contains its own name.
///
/// @param after the last index of the epoch that the member's log has too; 0 for none
public record ForkMark(long epoch, long after) {

  private static final Pattern NAME = Pattern.compile("fork" + Stamp.HEX + "-(\\d{1,18})");

  public String name() {
    return String.format(Locale.ROOT, "fork-%016x-%d", epoch, after);
  }

  static Optional<ForkMark> parse(String name) {
    return Optional.of(NAME.matcher(name))
        .filter(Matcher::matches)
        .map(found ->
            new ForkMark(
                Long.parseUnsignedLong(found.group(1), 16), Long.parseLong(found.group(2))));
  }

  boolean covers(MemberFiles.Stamped file) {
    return file.stamp().epoch() == epoch && (after == 0 || file.index() > after);
  }
}
