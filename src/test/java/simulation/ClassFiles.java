package simulation;

import build.Modules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The class files of this program that a class needs, and the dependencies between their packages.
final class ClassFiles {

  private static final List<Path> FOLDERS =
      Stream.of(Modules.CLASSES, Modules.TEST_CLASSES).flatMap(List::stream).toList();

  /// The names of our classes in constant pools, where they stand alone or in descriptors. After
  /// each name comes a character that is in no name.
  private static final Pattern NAME =
      Pattern.compile("(?:actors|checkers|simulation|sampo)(?:/[a-z]\\w*)*/[A-Z][\\w$]*");

  /// The classes that run the seeds of a [Mutant].
  static final ClassFiles OF_SIMULATION = new ClassFiles(FirstNoticed.class.getName());

  private final Map<String, byte[]> classes = new HashMap<>();

  /// For each package, the packages that its classes refer to.
  private final Map<String, Set<String>> imports = new HashMap<>();

  ClassFiles(String root) {
    var unread = new ArrayDeque<>(List.of(root));
    while (!unread.isEmpty()) {
      var name = unread.remove();
      var bytes = classes.containsKey(name) ? null : read(name);
      if (bytes != null) {
        classes.put(name, bytes);
        for (var other : namesIn(bytes)) {
          imports.computeIfAbsent(packageOf(name), _ -> new HashSet<>()).add(packageOf(other));
          unread.add(other);
        }
      }
    }
  }

  private static Set<String> namesIn(byte[] bytes) {
    return NAME.matcher(new String(bytes, StandardCharsets.ISO_8859_1))
        .results()
        .map(name -> name.group().replace('/', '.'))
        .collect(Collectors.toSet());
  }

  private static byte @Nullable [] read(String name) {
    var file = name.replace('.', '/') + ".class";
    for (var folder : FOLDERS) {
      if (Files.exists(folder.resolve(file))) {
        try {
          return Files.readAllBytes(folder.resolve(file));
        } catch (IOException broken) {
          throw new UncheckedIOException(broken);
        }
      }
    }
    return null;
  }

  byte @Nullable [] bytes(String name) {
    return classes.get(name);
  }

  /// The packages of the given classes, and all that depend on them, directly or not. The classes
  /// of a package belong together, as they can use each other's package-private members only if one
  /// class loader has loaded them.
  Set<String> packagesThatDependOn(Collection<String> names) {
    var found = names.stream().map(ClassFiles::packageOf).collect(Collectors.toSet());
    var isComplete = false;
    while (!isComplete) {
      isComplete = true;
      for (var one : imports.entrySet()) {
        if (!found.contains(one.getKey()) && one.getValue().stream().anyMatch(found::contains)) {
          found.add(one.getKey());
          isComplete = false;
        }
      }
    }
    return found;
  }

  static String packageOf(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }
}
