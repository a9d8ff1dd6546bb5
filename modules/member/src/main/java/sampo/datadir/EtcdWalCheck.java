package sampo.datadir;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import sampo.backup.file.BackupFile;
import sampo.storage.Directories;
import sampo.storage.IoFailure;

/// Compares the database of an etcd member, `snap/db`, with the WAL beside it. etcd acknowledges a
/// write once the WAL has it, and commits the database later.
///
/// Entries above the WAL's commit index count too, because that index is written late.
public final class EtcdWalCheck {

  private static final String REMEDY =
      "To keep all writes, start etcd with that data directory again, save a backup with \"sampo"
          + " snapshot save\", and restore that one";

  /// The field of a request of etcd's API v2, which changes nothing that a restore keeps.
  private static final int V2_METHOD = 2;

  private final long applied;

  /// The kinds of the writes after [#applied], by their index.
  private final TreeMap<Long, String> writes = new TreeMap<>();

  private long lastIndex;

  /// The reason why more writes may be missing; null if there is none.
  private @Nullable String doubt;

  /// @param isComplete whether the database is known to have all writes of its member
  /// @param text for the operator; unless complete, it says how to keep all writes
  public record Result(boolean isComplete, String text) {

    /// The text as a line of a command.
    public String line() {
      return isComplete ? text : "warning: " + text;
    }
  }

  private EtcdWalCheck(long applied) {
    this.applied = applied;
  }

  /// Checks the argument of a command; empty if it is a saved backup.
  ///
  /// @param name the path, or the name of a stream
  public static Optional<Result> of(BackupFile file, String name) throws IOException {
    return file.isDatabase() ? Optional.of(compare(file, name)) : Optional.empty();
  }

  /// Checks the database in a directory `member`.
  static Result ofMember(Path member) {
    Path database = member.resolve("snap/db");
    try (var file = BackupFile.open(database, BackupFile.Digest.IGNORED)) {
      return compare(file, database.toString());
    } catch (IOException unreadable) {
      return unknown(database.toString(), IoFailure.text(unreadable));
    }
  }

  private static Result compare(BackupFile file, String name) {
    try {
      List<Path> logs = logsBeside(Path.of(name));
      if (logs.isEmpty()) {
        return unknown(name, "no WAL is beside it, as with a copied file or a --wal-dir");
      }
      var check = new EtcdWalCheck(file.consistentIndex());
      check.read(logs);
      return check.result(name);
    } catch (IOException unreadable) {
      return unknown(name, IoFailure.explain("its WAL", unreadable));
    }
  }

  private static List<Path> logsBeside(Path database) throws IOException {
    if (Directories.exists(database)
        && Files.readAttributes(database, BasicFileAttributes.class).isRegularFile()) {
      for (Path path : List.of(database.toAbsolutePath().normalize(), database.toRealPath())) {
        Path parent = path.getParent();
        if (parent != null && parent.endsWith("snap")) {
          return EtcdWal.files(parent.resolveSibling("wal"));
        }
      }
    }
    return List.of();
  }

  private void read(List<Path> logs) throws IOException {
    int first = logs.size() - 1;
    while (first > 0 && firstIndex(logs.get(first)) > applied) {
      first--;
    }
    for (Path log : logs.subList(first, logs.size())) {
      skipTo(firstIndex(log) - 1);
      if (!EtcdWal.readRecords(log, this::take)) {
        doubt = "%s is torn or corrupt after entry %d".formatted(log, lastIndex);
      }
    }
    if (doubt == null && lastIndex < applied) {
      doubt = "it has entry %d, and the WAL ends at entry %d".formatted(applied, lastIndex);
    }
  }

  private static long firstIndex(Path log) {
    return HexFormat.fromHexDigitsToLong(log.getFileName().toString(), 17, 33);
  }

  /// Notes that the member has had all entries up to an index.
  private void skipTo(long index) {
    long known = Math.max(applied, lastIndex);
    if (index > known) {
      doubt = "neither it nor the WAL has the entries %d to %d".formatted(known + 1, index);
    }
    lastIndex = Math.max(lastIndex, index);
  }

  private boolean take(long kind, ByteString data) throws InvalidProtocolBufferException {
    if (kind == EtcdWal.SNAPSHOT) {
      skipTo(EtcdWal.number(UnknownFieldSet.parseFrom(data), 1));
    } else if (kind == EtcdWal.ENTRY) {
      var entry = UnknownFieldSet.parseFrom(data);
      long index = EtcdWal.number(entry, 3);
      skipTo(index - 1);
      // An entry replaces those of a deposed leader from its index on.
      writes.tailMap(index).clear();
      if (index > applied && EtcdWal.number(entry, 1) == EtcdWal.NORMAL) {
        var request = UnknownFieldSet.parseFrom(EtcdWal.bytes(entry, 4));
        for (int field : request.asMap().keySet()) {
          String write = kindOf(field);
          if (write != null && !request.hasField(V2_METHOD)) {
            writes.put(index, write);
          }
        }
      }
      lastIndex = index;
    }
    return true;
  }

  /// The write in a field of etcd's `InternalRaftRequest`; null if its loss does not matter.
  private static @Nullable String kindOf(int field) {
    return switch (field) {
      case 4 -> "puts";
      case 5 -> "deletions";
      case 6 -> "transactions";
      case 8, 9 -> "changes of leases";
      case 1000, 1011, 1100, 1102, 1103, 1104, 1105, 1200, 1201, 1203, 1204 ->
          "changes of authentication";
      default -> null;
    };
  }

  private Result result(String name) {
    if (writes.isEmpty()) {
      return doubt != null
          ? unknown(name, doubt)
          : new Result(
              true,
              "%s has all writes of its WAL, up to entry %d. Of several members, use the one with"
                      .formatted(name, lastIndex)
                  + " the highest entry");
    }
    var counts = new TreeMap<String, Integer>();
    writes.values().forEach(kind -> counts.merge(kind, 1, Integer::sum));
    return new Result(
        false,
        ("%s lacks the last writes of etcd, which was killed or still runs: only its WAL has the"
                + " entries %d to %d (%s), which clients may have seen succeed%s. %s")
            .formatted(
                name,
                writes.firstKey(),
                writes.lastKey(),
                counts.keySet().stream().map(k -> k + ": " + counts.get(k)).collect(joining(", ")),
                doubt == null ? "" : ". More may be missing: " + doubt,
                REMEDY));
  }

  private static Result unknown(String name, String reason) {
    return new Result(
        false,
        "%s may lack the last writes of etcd, unless that was stopped cleanly: %s. %s"
            .formatted(name, reason, REMEDY));
  }
}
