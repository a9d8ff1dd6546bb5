package sampo.cli.transfer;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import sampo.backup.archive.ArchiveCheck;
import sampo.history.Times;

/// The content of a `--backup-dir`, as `snapshot status` prints it.
record ArchiveStatus(List<ArchiveCheck.Cluster> clusters) {

  /// The gaps and the unreadable files that the text names for a member. Without the key of an
  /// encrypted archive, every file is unreadable.
  private static final int LISTED = 5;

  String in(SnapshotStatus.Format format) {
    return switch (format) {
      case json -> json();
      case simple, fields, table -> String.join("\n", lines());
    };
  }

  private List<String> lines() {
    var lines = new ArrayList<String>();
    for (var cluster : clusters) {
      lines.add("cluster %016x".formatted(cluster.id()));
      lines.add("  " + cluster.timeline());
      cluster.spans().forEach(span -> lines.add("  restorable: " + span));
      if (cluster.locked() > 0) {
        lines.add(
            "  restorable: unknown for the files that cannot be opened without a key (--identity)"
                + " or a permission");
      } else if (cluster.spans().isEmpty()) {
        boolean hasBackup = cluster.members().stream().anyMatch(m -> !m.backups().isEmpty());
        lines.add(
            "  restorable: "
                + (hasBackup ? "only the backups" : "nothing, as no backup is readable"));
      }
      for (var member : cluster.members()) {
        lines.add(
            "  member %s: %d segments, %s in all"
                .formatted(
                    member.name(), member.segments(), SnapshotStatus.readable(member.bytes())));
        member.backups().forEach(backup -> lines.add("    backup: " + line(backup)));
        addFirst(lines, "    gap: ", member.gaps());
        addFirst(lines, "    unreadable: ", member.corrupt());
      }
    }
    return lines;
  }

  private static void addFirst(List<String> lines, String label, List<?> items) {
    items.stream().limit(LISTED).forEach(item -> lines.add(label + item));
    if (items.size() > LISTED) {
      lines.add(label + "and " + (items.size() - LISTED) + " more (-w json lists all)");
    }
  }

  private static String line(ArchiveCheck.Backup backup) {
    return "%s (revision %d), %d keys, %s%s"
        .formatted(
            Times.format(backup.time()),
            backup.revision(),
            backup.keys(),
            backup.file(),
            backup.isLast() ? "; the last before the cluster was emptied or restored" : "");
  }

  private String json() {
    JsonSerializer<Instant> time = (value, _, _) -> new JsonPrimitive(value.toString());
    var gson = new GsonBuilder().registerTypeAdapter(Instant.class, time).create();
    var all = gson.toJsonTree(clusters).getAsJsonArray();
    for (int i = 0; i < clusters.size(); i++) {
      all.get(i).getAsJsonObject().addProperty("id", "%016x".formatted(clusters.get(i).id()));
      var timeline = all.get(i).getAsJsonObject().getAsJsonObject("timeline");
      timeline.remove("clusterId");
      timeline.remove("timeline");
      timeline.addProperty("id", "%016x".formatted(clusters.get(i).timeline().timeline()));
    }
    var json = new JsonObject();
    json.add("clusters", all);
    return json.toString();
  }

  /// @throws IOException if there is no backup, a file is unreadable, or a gap is open
  void requireIntact(Object location) throws IOException {
    var members = clusters.stream().flatMap(cluster -> cluster.members().stream()).toList();
    var corrupt = members.stream().flatMap(member -> member.corrupt().stream()).toList();
    if (members.isEmpty()) {
      throw new IOException(
          location
              + " has no scheduled backups: give a member's --backup-dir"
              + SnapshotTimelines.WHERE);
    }
    if (!corrupt.isEmpty()) {
      throw new IOException(
          corrupt.getFirst()
              + (corrupt.size() > 1 ? ". %d files are unreadable".formatted(corrupt.size()) : ""));
    }
    for (var member : members) {
      for (var gap : member.gaps()) {
        if (!gap.isClosed()) {
          throw new IOException(
              ("the archive of %s in %s has a gap: %s. If that member runs, this closes it:"
                      + " sampo snapshot now --cluster")
                  .formatted(member.name(), location, gap));
        }
      }
    }
  }
}
