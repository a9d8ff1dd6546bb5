import static japicmp.model.JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE;
import static japicmp.model.JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_SUPERCLASS;
import static japicmp.model.JApiCompatibilityChangeType.SUPERCLASS_REMOVED;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.exception.JApiCmpException;
import japicmp.model.FinalModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.output.incompatible.IncompatibleErrorOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/// Compares the public classes of a jar with those of each release, and fails if a program that
/// uses them would not compile or run any more. The table in `docs/reference/compatibility.md` says
/// which classes are public. The jar must have them all, whichever module they are in.
///
/// `mvn verify` passes the jar of this build. `--keep RELEASE JAR` keeps the classes of a new
/// release, without their code, in the test resources.
final class PublicClasses {

  private static final Path RELEASED = Path.of("src", "test", "resources", "released");
  private static final String KEPT = "classes.jar";

  /// The stubs of etcd's services, which no public method takes or returns, and interfaces that
  /// only generated classes implement, and that therefore may get new methods.
  private static final Pattern INTERNAL = Pattern.compile("sampo/etcd/.*(Grpc\\b.*|OrBuilder)");

  private static final Set<JApiCompatibilityChangeType> FOR_SUBCLASSES =
      Set.of(METHOD_ABSTRACT_ADDED_IN_SUPERCLASS, METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE);

  /// The same in each jar, so that equal classes are equal files.
  private static final LocalDateTime TIME = LocalDateTime.of(1980, 1, 1, 0, 0);

  /// A row of the table.
  ///
  /// @param names packages and classes
  /// @param constructors whether their constructors are public too
  private record Row(List<String> names, boolean constructors) {

    static Row of(String line) {
      var cells = line.split("\\|", -1);
      var names = Pattern.compile("`([\\w.*]+)`").matcher(cells[1]).results();
      return new Row(
          names.map((MatchResult name) -> name.group(1).replace('.', '/')).toList(),
          !cells[2].contains("not their constructors"));
    }

    /// Whether this row names a class, its outermost class or its package.
    boolean has(String internalName) {
      return namesOf(internalName).stream().anyMatch(names::contains);
    }
  }

  static void main(String[] args) throws IOException {
    if (args[0].equals("--keep")) {
      var folder = Files.createDirectories(RELEASED.resolve(args[1]));
      Files.write(folder.resolve(KEPT), publicClasses(Path.of(args[2])));
      return;
    }
    var now = new JApiCmpArchive(publicClasses(Path.of(args[0])), "now", args[0]);
    try (Stream<Path> releases = Files.list(RELEASED)) {
      for (Path release : releases.sorted().toList()) {
        requireCompatible(release, now);
      }
    }
  }

  private static void requireCompatible(Path release, JApiCmpArchive now) throws IOException {
    var name = release.getFileName().toString();
    var then = new JApiCmpArchive(Files.readAllBytes(release.resolve(KEPT)), name, name);
    var options = Options.newDefault();
    options.setIgnoreMissingClasses(true);
    options.setErrorOnBinaryIncompatibility(true);
    options.setErrorOnSourceIncompatibility(true);
    var comparator = new JarArchiveComparator(JarArchiveComparatorOptions.of(options));
    var changes = comparator.compare(then, now);
    // A record in an interface is always marked as public, but is so only if the interface is.
    var names = changes.stream().map(JApiClass::getFullyQualifiedName).toList();
    changes.removeIf(one -> !names.contains(one.getFullyQualifiedName().replaceFirst("\\$.*", "")));
    changes.forEach(PublicClasses::dropHarmless);
    try {
      new IncompatibleErrorOutput(options, changes, comparator).generate();
    } catch (JApiCmpException broken) {
      System.err.println("Programs written for release " + name + " break. " + broken.getMessage());
      System.exit(1);
    }
  }

  /// Drops two findings in etcd's messages that affect no program. Their superclasses depend on the
  /// version of protoc.
  ///
  /// - A new abstract method above a final class, which has no subclass that could lack it.
  /// - The loss of the superclass `GeneratedFile`, which has no public member and no instance.
  private static void dropHarmless(JApiClass changed) {
    if (!changed.getFullyQualifiedName().startsWith("sampo.etcd.")) {
      return;
    }
    if (changed.getFinalModifier().getOldModifier().orElse(null) == FinalModifier.FINAL) {
      changed.getCompatibilityChanges().removeIf(one -> FOR_SUBCLASSES.contains(one.getType()));
    }
    var superclass = changed.getSuperclass();
    if (superclass.getOldSuperclassName().orElse("").equals("com.google.protobuf.GeneratedFile")) {
      superclass.getCompatibilityChanges().removeIf(one -> one.getType() == SUPERCLASS_REMOVED);
    }
  }

  /// The public classes of a jar, without their code, as a jar.
  private static byte[] publicClasses(Path jar) throws IOException {
    var rows =
        Files.readString(Path.of("docs", "reference", "compatibility.md"))
            .lines()
            .filter(line -> line.startsWith("| `sampo."))
            .map(Row::of)
            .toList();
    var missing = new TreeSet<String>();
    rows.forEach(row -> missing.addAll(row.names()));
    var bytes = new ByteArrayOutputStream();
    try (FileSystem from = FileSystems.newFileSystem(jar);
        Stream<Path> files = Files.walk(from.getPath("/"));
        var to = new JarOutputStream(bytes)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".class")).sorted().toList()) {
        var name = file.toString().substring(1).replace(".class", "");
        var row = rows.stream().filter(each -> each.has(name)).findFirst();
        if (row.isPresent() && !INTERNAL.matcher(name).matches()) {
          var source = new ClassReader(Files.readAllBytes(file));
          if (isOpen(source.getAccess())) {
            missing.removeAll(namesOf(name));
            var copy = new JarEntry(name + ".class");
            copy.setTimeLocal(TIME);
            to.putNextEntry(copy);
            to.write(withoutCode(source, row.get().constructors()));
          }
        }
      }
    }
    if (!missing.isEmpty()) {
      throw new IOException("%s lacks these public classes: %s".formatted(jar, missing));
    }
    return bytes.toByteArray();
  }

  /// The names that a row can have for a class: that of its outermost class, and of its package.
  private static List<String> namesOf(String internalName) {
    var outermost = internalName.replaceFirst("\\$.*", "");
    return List.of(outermost, outermost.substring(0, outermost.lastIndexOf('/') + 1) + "*");
  }

  private static boolean isOpen(int access) {
    return (access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0
        && (access & Opcodes.ACC_SYNTHETIC) == 0;
  }

  /// The elements of an annotation that its users may omit. They are abstract in the class file, so
  /// the comparison would reject a new one, and accept one that has lost its default.
  private static Set<String> elementsWithDefaults(ClassReader source) {
    var names = new HashSet<String>();
    source.accept(
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String type, String generic, String[] failures) {
            return new MethodVisitor(Opcodes.ASM9) {
              @Override
              public AnnotationVisitor visitAnnotationDefault() {
                names.add(name);
                return null;
              }
            };
          }
        },
        ClassReader.SKIP_CODE);
    return names;
  }

  private static byte[] withoutCode(ClassReader source, boolean constructors) {
    var target = new ClassWriter(0);
    var optional = elementsWithDefaults(source);
    source.accept(
        new ClassVisitor(Opcodes.ASM9, target) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String type, String generic, String[] failures) {
            int kept = optional.contains(name) ? access & ~Opcodes.ACC_ABSTRACT : access;
            return isOpen(access) && (constructors || !name.equals("<init>"))
                ? super.visitMethod(kept, name, type, generic, failures)
                : null;
          }

          @Override
          public FieldVisitor visitField(
              int access, String name, String type, String generic, Object value) {
            return isOpen(access) ? super.visitField(access, name, type, generic, value) : null;
          }
        },
        ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
    return target.toByteArray();
  }
}
