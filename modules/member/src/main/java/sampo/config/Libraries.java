package sampo.config;

import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Checks the versions of the libraries that an application gives its embedded member. Without the
/// check, an old one shows up as a timeout or a `LinkageError` far from its cause.
///
/// The versions are taken from the names of the jars, as Maven, Gradle and Spring Boot write them.
/// The check runs once in a JVM and loads no class of a library.
///
/// @param errors why no member can run
/// @param doubts why a member or some of its features may fail
public record Libraries(List<String> errors, List<String> doubts) {

  /// The artifact, and the numbers of its version, in the URL of a manifest.
  private static final Pattern JAR =
      Pattern.compile("/([^/]+?)-(\\d{1,9}(?:\\.\\d{1,9})+)[^/]*\\.jar!/META-INF/MANIFEST\\.MF$");

  /// The version of Scala at the end of an artifact's name.
  private static final Pattern SCALA = Pattern.compile("_(2\\.\\d+|3)$");

  private static final Pattern NUMBER = Pattern.compile("\\d+");

  private static final Libraries OURS = of(Libraries.class.getClassLoader());

  /// @throws InvalidSettings if a library is so old that no member can run
  public static void requireUsable() {
    if (!OURS.errors.isEmpty()) {
      throw new InvalidSettings(String.join(". ", OURS.errors));
    }
  }

  /// The lines that a member logs at startup.
  public static List<String> warnings() {
    return OURS.doubts;
  }

  /// The exception for a failed startup. It names the libraries that may be the cause.
  public static RuntimeException explain(Throwable failure) {
    return OURS.explained(failure);
  }

  RuntimeException explained(Throwable failure) {
    if (failure instanceof InvalidSettings rejected) {
      return rejected;
    }
    if (!doubts.isEmpty()) {
      return new IllegalStateException(
          "the member cannot start (%s). %s".formatted(failure, String.join(". ", doubts)),
          failure);
    }
    if (failure instanceof LinkageError) {
      return new IllegalStateException(
          ("the member cannot start (%s). If a library is missing or has another version than"
               + " Sampo's, import sampo:sampo-bom in dependencyManagement, before any other BOM")
              .formatted(failure),
          failure);
    }
    return failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
  }

  static Libraries of(ClassLoader loader) {
    var jars = versions(loader);
    var errors = new ArrayList<String>();
    var doubts = new ArrayList<String>();
    for (Library library : Library.ALL) {
      var found = new TreeMap<>(jars);
      found.keySet().removeIf(jar -> !library.artifacts().contains(withoutScala(jar)));
      var tooOld = tooOld(library, found, loader);
      if (!tooOld.isEmpty()) {
        (library.essential() ? errors : doubts)
            .add(
                "Sampo needs %s %s or later, but the class path has %s: %s"
                    .formatted(library.name(), library.oldest(), tooOld, library.remedy()));
      } else if (found.keySet().stream().map(Libraries::scala).distinct().count() > 1) {
        doubts.add(
            ("The modules of %s need one version of Scala, but the class path has %s: exclude"
                    + " those that sampo brings, and add the same for Scala 3"
                    + " (docs/guides/java.md)")
                .formatted(library.name(), found.keySet()));
      } else if (Set.copyOf(found.values()).size() > 1) {
        doubts.add(
            "The modules of %s need one version, but the class path has %s: %s"
                .formatted(library.name(), found, library.remedy()));
      }
    }
    return new Libraries(List.copyOf(errors), List.copyOf(doubts));
  }

  private static String withoutScala(String artifact) {
    return SCALA.matcher(artifact).replaceFirst("");
  }

  private static String scala(String artifact) {
    return artifact.substring(withoutScala(artifact).length());
  }

  /// Describes the part of a library that is too old; empty if there is none.
  private static String tooOld(Library library, Map<String, String> found, ClassLoader loader) {
    for (var jar : found.entrySet()) {
      if (Arrays.compare(numbers(jar.getValue()), numbers(library.oldest())) < 0) {
        return jar.getKey() + " " + jar.getValue();
      }
    }
    return library.newClass().isEmpty() || loader.getResource(library.newClass()) != null
        ? ""
        : "no " + library.newClass();
  }

  private static int[] numbers(String version) {
    return NUMBER
        .matcher(version)
        .results()
        .map(MatchResult::group)
        .mapToInt(Integer::parseInt)
        .toArray();
  }

  /// The version of each artifact. Of two jars of one artifact, the first one supplies the classes.
  private static Map<String, String> versions(ClassLoader loader) {
    var versions = new HashMap<String, String>();
    try {
      for (URL manifest : Collections.list(loader.getResources("META-INF/MANIFEST.MF"))) {
        var jar = JAR.matcher(manifest.toString());
        if (jar.find()) {
          versions.putIfAbsent(jar.group(1), jar.group(2));
        }
      }
    } catch (IOException unreadable) {
      return new HashMap<>();
    }
    return versions;
  }
}
