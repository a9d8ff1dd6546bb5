package sampo.autobackup;

import com.google.common.base.Splitter;
import com.google.common.io.BaseEncoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import sampo.backup.destination.Destination;
import sampo.startup.MemberRecord;

/// The [MemberRecord]s in one listing of a backup location. A record is entirely in the names of
/// its files, so a member needs neither a private key nor the permission to read. It counts once
/// all its files exist.
///
/// A name is `.members/MILLIS-CLUSTER-TOKEN-REVISION-SUM-N-CHUNK`. `TOKEN` is the hash of the
/// token; it, `CLUSTER` and `SUM` are hexadecimal. The chunks, in the order of `N`, are the peer
/// addresses, one on each line, compressed with zlib, in base32hex. The address of a member that
/// has never run is repeated. `SUM` is the `String.hashCode` of all chunks, so an incomplete record
/// is ignored. Each file contains the lines as plain text.
public final class MemberRecords {

  private static final String DIRECTORY = ".members/";
  private static final BaseEncoding TEXT = BaseEncoding.base32Hex().lowerCase().omitPadding();

  /// With the rest of the name and its suffixes, this stays below the 255 bytes of a file system.
  private static final int CHUNK = 120;

  private static final Pattern NAME =
      Pattern.compile(
          Pattern.quote(DIRECTORY)
              + "(?<head>(?<millis>\\d{1,18})-(?<cluster>[0-9a-f]{16})-(?<token>[0-9a-f]{16})"
              + "-(?<revision>\\d{1,19})-(?<hash>[0-9a-f]{8}))-\\d{3}-(?<chunk>[0-9a-v]+)");

  /// @param record has no addresses unless all its files exist
  private record Stored(MemberRecord record, List<String> files) {}

  private final Destination destination;

  /// The oldest first.
  private final List<Stored> stored = new ArrayList<>();

  private MemberRecords(Destination destination) {
    this.destination = destination;
  }

  public static MemberRecords list(Destination destination) throws IOException {
    var records = new MemberRecords(destination);
    destination.list(DIRECTORY).stream()
        .map(file -> NAME.matcher(file.name()))
        .filter(Matcher::matches)
        .collect(Collectors.groupingBy(name -> name.group("head")))
        .values()
        .forEach(names -> parse(names).ifPresent(records.stored::add));
    records.stored.sort(
        Comparator.comparingLong((Stored each) -> each.record.millis())
            .thenComparing(each -> each.files.getFirst()));
    return records;
  }

  private static Optional<Stored> parse(List<Matcher> names) {
    Matcher first = names.getFirst();
    String text = names.stream().map(name -> name.group("chunk")).collect(Collectors.joining());
    try {
      List<String> lines = hash(text).equals(first.group("hash")) ? lines(text) : List.of();
      var record =
          new MemberRecord(
              Long.parseUnsignedLong(first.group("cluster"), 16),
              Long.parseUnsignedLong(first.group("token"), 16),
              Set.copyOf(lines),
              lines.stream()
                  .filter(each -> Collections.frequency(lines, each) > 1)
                  .collect(Collectors.toSet()),
              Long.parseLong(first.group("revision")),
              Long.parseLong(first.group("millis")));
      return Optional.of(new Stored(record, names.stream().map(Matcher::group).toList()));
    } catch (IOException | IllegalArgumentException foreign) {
      return Optional.empty();
    }
  }

  private static String hash(String text) {
    return "%08x".formatted(text.hashCode());
  }

  private static List<String> lines(String text) throws IOException {
    try (var in = new InflaterInputStream(new ByteArrayInputStream(TEXT.decode(text)))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  /// The newest record of each cluster and token, with the highest revision of that cluster's
  /// records. The oldest comes first.
  public List<MemberRecord> newest() {
    var newest = new LinkedHashMap<List<Long>, MemberRecord>();
    for (MemberRecord each : all().filter(r -> !r.addresses().isEmpty()).toList()) {
      long revision = highest(other -> other.clusterId() == each.clusterId());
      newest.putLast(
          List.of(each.clusterId(), each.token()),
          new MemberRecord(
              each.clusterId(),
              each.token(),
              each.addresses(),
              each.unstarted(),
              revision,
              each.millis()));
    }
    return List.copyOf(newest.values());
  }

  private Stream<MemberRecord> all() {
    return stored.stream().map(Stored::record);
  }

  private long highest(Predicate<MemberRecord> wanted) {
    return all().filter(wanted).mapToLong(MemberRecord::revision).max().orElse(0);
  }

  /// The highest revision that was reached or reserved; 0 for none.
  public long highestRevision() {
    return highest(_ -> true);
  }

  /// Whether two clusters have had the same token, and a member at the same address.
  public boolean areOneInstallation(long clusterId, long otherId) {
    return all()
        .filter(one -> one.clusterId() == clusterId)
        .anyMatch(one ->
            all()
                .anyMatch(other ->
                    other.clusterId() == otherId
                        && other.token() == one.token()
                        && !Collections.disjoint(one.addresses(), other.addresses())));
  }

  /// The tokens with which the members of a cluster have run.
  Set<Long> tokensOf(long clusterId) {
    return all()
        .filter(each -> each.clusterId() == clusterId)
        .map(MemberRecord::token)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Writes a record for each token, durably. They are newer than all listed ones, whatever the
  /// clock shows, and have no lower revision than those of their cluster.
  ///
  /// @param unstarted some of the addresses. They are written twice, which releases up to 0.6.0
  ///   ignore
  void write(
      long clusterId,
      Set<Long> tokens,
      Set<String> addresses,
      Set<String> unstarted,
      long revision,
      long millis)
      throws IOException {
    long time = all().mapToLong(each -> each.millis() + 1).reduce(millis, Math::max);
    long highest = Math.max(revision, highest(each -> each.clusterId() == clusterId));
    var all = Stream.concat(addresses.stream(), unstarted.stream()).sorted().toList();
    byte[] lines = String.join("\n", all).getBytes(StandardCharsets.UTF_8);
    String text;
    try (var in = new DeflaterInputStream(new ByteArrayInputStream(lines))) {
      text = TEXT.encode(in.readAllBytes());
    }
    for (long token : tokens) {
      String head =
          String.format(
              Locale.ROOT, "%d-%016x-%016x-%d-%s", time, clusterId, token, highest, hash(text));
      int number = 0;
      for (String chunk : Splitter.fixedLength(CHUNK).split(text)) {
        destination.write(
            String.format(Locale.ROOT, "%s%s-%03d-%s", DIRECTORY, head, number++, chunk), lines);
      }
    }
  }

  /// Deletes listed records, which those of [#write] are not.
  void delete(Predicate<MemberRecord> obsolete) throws IOException {
    for (Stored each : stored) {
      for (String file : obsolete.test(each.record) ? each.files : List.<String>of()) {
        destination.delete(file);
      }
    }
  }
}
