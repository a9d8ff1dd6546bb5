package sampo.backup.archive;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import sampo.raft.Lineage;

/// The end of the name of a label or a segment, which says whose data the file has. It is
/// `KEYS-TIMELINE-EPOCH-RECIPIENTS-PREVIOUS`, all but the number of keys in hexadecimal.
///
/// A file belongs to a store if the store's lineage has its epoch, and that epoch does not end
/// before the file's index. `AgedFiles` decides for epochs that the lineage has dropped.
///
/// @param keys the number of keys of the store when the file was begun
/// @param timeline as in the [Lineage] of the store
/// @param epoch the newest one of that lineage; 0 in files of releases up to 0.3
/// @param recipients as [sampo.backup.destination.Encryption#fingerprint]
/// @param previous the hash of the file of the same type before it; 0 for none
public record Stamp(long keys, long timeline, long epoch, int recipients, long previous) {

  static final Stamp NONE = new Stamp(0, 0, 0, 0, 0);

  /// A group with a number of 64 bits.
  static final String HEX = "-([0-9a-f]{16})";

  static final String PATTERN = "-(\\d{1,18})" + HEX + HEX + "-([0-9a-f]{8})" + HEX;

  /// @param lineage has an epoch
  public static Stamp of(Lineage lineage, long keys, int recipients, long previous) {
    long epoch = lineage.epochs().getLast().id();
    return new Stamp(keys, lineage.timeline(), epoch, recipients, previous);
  }

  /// @param first the first group of [#PATTERN]
  static Stamp parse(Matcher name, int first) {
    return new Stamp(
        Long.parseLong(name.group(first)),
        Long.parseUnsignedLong(name.group(first + 1), 16),
        Long.parseUnsignedLong(name.group(first + 2), 16),
        Integer.parseUnsignedInt(name.group(first + 3), 16),
        Long.parseUnsignedLong(name.group(first + 4), 16));
  }

  /// The hash of a name: 64 bits of its SHA-256, with the lowest one set. Through the epoch and the
  /// index in it, it stands for the whole log up to the end of the file, and through [#previous]
  /// for the files before.
  static long hash(String name) {
    return Hashing.sha256().hashString(name, StandardCharsets.US_ASCII).asLong() | 1;
  }

  public boolean exists() {
    return epoch != 0;
  }

  Stamp after(long hash) {
    return new Stamp(keys, timeline, epoch, recipients, hash);
  }

  String text() {
    return String.format(
        Locale.ROOT, "-%d-%016x-%016x-%08x-%016x", keys, timeline, epoch, recipients, previous);
  }
}
