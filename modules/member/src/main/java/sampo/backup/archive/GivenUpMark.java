package sampo.backup.archive;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.backup.archive.MemberFiles.Stamped;
import sampo.backup.destination.Destination;
import sampo.raft.Lineage;

/// The name of a file which says that an operator has given up a timeline for a running one. It
/// covers only the files that existed then, so a timeline that goes on writing counts again.
///
/// It consists of what the names of files tell, because the member that writes it may be unable to
/// read them, and the id of a fork is known only to a reader.
///
/// The name is `.given-up/for-KEEPER-CLUSTER-TIMELINE-INDEX-MILLIS`, with the three ids in
/// hexadecimal. The file contains its own name.
///
/// @param keeper an epoch that only the running timeline has. It exempts that timeline, whose clock
///   may be behind that of a fork
/// @param timeline as in a [Stamp], so forks have the same; 0 for the files without a stamp
/// @param index the highest one of the covered files
/// @param millis the latest time of the covered files, since the epoch
public record GivenUpMark(long keeper, long clusterId, long timeline, long index, long millis) {

  private static final String DIRECTORY = ".given-up/";
  private static final Pattern NAME =
      Pattern.compile(
          Pattern.quote(DIRECTORY + "for") + Stamp.HEX.repeat(3) + "-(\\d{1,18})-(\\d{1,18})");

  /// The marks for all files that are not of the log of a store.
  ///
  /// @param all a complete listing of all members
  /// @param lineage that of the store, read after the listing
  public static List<GivenUpMark> against(List<MemberFiles> all, Lineage lineage, long keeper) {
    var marks = new ArrayList<GivenUpMark>();
    for (MemberFiles files : all) {
      long clusterId = files.owner().clusterId();
      for (Stamped file : files.saved().without(files.in(lineage)).stamped()) {
        marks.add(
            new GivenUpMark(
                keeper, clusterId, file.stamp().timeline(), file.index(), file.millis()));
      }
      if (lastUnstamped(files) > 0) {
        marks.add(new GivenUpMark(keeper, clusterId, 0, 0, lastUnstamped(files)));
      }
    }
    return List.copyOf(
        marks.stream()
            .collect(
                Collectors.toMap(
                    mark -> List.of(mark.clusterId, mark.timeline), mark -> mark, GivenUpMark::and))
            .values());
  }

  private GivenUpMark and(GivenUpMark other) {
    return new GivenUpMark(
        keeper, clusterId, timeline, Math.max(index, other.index), Math.max(millis, other.millis));
  }

  private static long lastUnstamped(MemberFiles files) {
    return files
        .with(backup -> !backup.stamp().exists(), _ -> false, each -> !each.stamp().exists())
        .lastMillis();
  }

  public void write(Destination destination) throws IOException {
    String name =
        String.format(
            Locale.ROOT,
            "%sfor-%016x-%016x-%016x-%d-%d",
            DIRECTORY,
            keeper,
            clusterId,
            timeline,
            index,
            millis);
    destination.write(name, name.getBytes(StandardCharsets.US_ASCII));
  }

  public static List<GivenUpMark> list(Destination destination) throws IOException {
    return destination.list(DIRECTORY).stream()
        .map(file -> NAME.matcher(file.name()))
        .filter(Matcher::matches)
        .map(name ->
            new GivenUpMark(
                Long.parseUnsignedLong(name.group(1), 16),
                Long.parseUnsignedLong(name.group(2), 16),
                Long.parseUnsignedLong(name.group(3), 16),
                Long.parseLong(name.group(4)),
                Long.parseLong(name.group(5))))
        .toList();
  }

  /// Some files without the stamped ones that marks cover.
  public static MemberFiles uncovered(MemberFiles files, List<GivenUpMark> marks) {
    long clusterId = files.owner().clusterId();
    return files.without(
        files.in((stamp, index) -> isCovered(marks, clusterId, stamp.timeline(), index, 0)));
  }

  /// Whether marks cover the end of a timeline. Its earlier files may be those of the keeper too.
  static boolean cover(List<GivenUpMark> all, TimelineFiles files) {
    var marks =
        all.stream()
            .filter(mark -> files.lineages().stream().allMatch(l -> l.indexOf(mark.keeper) < 0))
            .toList();
    Optional<Stamped> end =
        files.members().stream()
            .flatMap(member -> member.saved().stamped().stream())
            .max(Comparator.comparingLong(Stamped::index).thenComparingLong(Stamped::millis));
    long id = files.clusterId();
    Stream<Long> unstamped = files.members().stream().map(GivenUpMark::lastUnstamped);
    return end.stream()
            .allMatch(e -> isCovered(marks, id, e.stamp().timeline(), e.index(), e.millis()))
        && unstamped.allMatch(millis -> millis == 0 || isCovered(marks, id, 0, 0, millis));
  }

  private static boolean isCovered(
      List<GivenUpMark> marks, long clusterId, long timeline, long index, long millis) {
    return marks.stream()
        .filter(mark -> mark.clusterId == clusterId && mark.timeline == timeline)
        .anyMatch(mark -> index <= mark.index && millis <= mark.millis);
  }
}
