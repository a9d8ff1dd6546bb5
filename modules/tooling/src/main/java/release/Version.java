package release;

import java.util.Comparator;
import java.util.regex.Pattern;

/// The number of a release. It has no suffix, so Maven, Helm and Debian order all of them alike.
record Version(int major, int minor, int patch) implements Comparable<Version> {

  static final String SNAPSHOT = "-SNAPSHOT";

  private static final String NUMBER = "(0|[1-9][0-9]{0,5})";
  static final Pattern FORM = Pattern.compile(String.join("\\.", NUMBER, NUMBER, NUMBER));

  static Version parse(String text) {
    var numbers = FORM.matcher(text);
    if (!numbers.matches()) {
      throw new Failure(
          "\"%s\" is no version: give three numbers and nothing else, such as 1.2.0", text);
    }
    return new Version(
        Integer.parseInt(numbers.group(1)),
        Integer.parseInt(numbers.group(2)),
        Integer.parseInt(numbers.group(3)));
  }

  String tag() {
    return "v" + this;
  }

  /// The version of the sources after this release.
  String nextSnapshot() {
    return new Version(major, minor + 1, 0) + SNAPSHOT;
  }

  @Override
  public int compareTo(Version other) {
    return Comparator.comparingInt(Version::major)
        .thenComparingInt(Version::minor)
        .thenComparingInt(Version::patch)
        .compare(this, other);
  }

  @Override
  public String toString() {
    return major + "." + minor + "." + patch;
  }
}
