package sampo.cli.transfer;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import sampo.backup.file.BackupFile;

/// The content of a snapshot, as `etcdutl snapshot status` prints it.
record SnapshotStatus(BackupFile.Status status) {

  /// The values of `--write-out`.
  enum Format {
    simple,
    fields,
    json,
    table
  }

  private static final List<String> TITLES =
      List.of("hash", "revision", "total keys", "total size", "version");

  String in(Format format) {
    return switch (format) {
      case simple -> String.join(", ", cells());
      case json -> json();
      case table -> table();
      case fields ->
          """
          "Hash" : %s
          "Revision" : %d
          "Keys" : %d
          "Size" : %d
          "Version" : %s\
          """
              .formatted(
                  Integer.toUnsignedString(status.hash()),
                  status.revision(),
                  status.keys(),
                  status.bytes(),
                  status.version());
    };
  }

  private List<String> cells() {
    return List.of(
        Integer.toHexString(status.hash()),
        Long.toString(status.revision()),
        Long.toString(status.keys()),
        readable(status.bytes()),
        status.version());
  }

  private String json() {
    var json = new JsonObject();
    json.addProperty("hash", Integer.toUnsignedLong(status.hash()));
    json.addProperty("revision", status.revision());
    json.addProperty("totalKey", status.keys());
    json.addProperty("totalSize", status.bytes());
    json.addProperty("version", status.version());
    return json.toString();
  }

  private String table() {
    var cells = cells();
    var line = new StringBuilder("+");
    var titles = new StringBuilder("|");
    var values = new StringBuilder("|");
    for (int i = 0; i < cells.size(); i++) {
      int width = Math.max(TITLES.get(i).length(), cells.get(i).length());
      line.repeat('-', width + 2).append('+');
      titles.append(" %s |".formatted(padded(TITLES.get(i).toUpperCase(Locale.ROOT), width)));
      values.append(" %s |".formatted(padded(cells.get(i), width)));
    }
    return List.of(line, titles, line, values, line).stream().collect(Collectors.joining("\n"));
  }

  private static String padded(String text, int width) {
    return " ".repeat(width - text.length()) + text;
  }

  /// A size with a unit, of which each is 1,000 of the one before.
  static String readable(long bytes) {
    double size = bytes;
    int unit = 0;
    for (; size >= 1000 && unit < 4; unit++) {
      size /= 1000;
    }
    var number = size < 9.95 && unit > 0 ? "%.1f" : "%.0f";
    return String.format(Locale.ROOT, number, size)
        + " "
        + List.of("B", "kB", "MB", "GB", "TB").get(unit);
  }
}
