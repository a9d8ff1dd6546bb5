package simulation;

import build.Modules;
import checkers.Property;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import simulation.Mutation.Edit;

/// A second copy of this program in this process, with a [Mutation] compiled into it. The sources
/// stay as they are, and need no switch for the bug.
///
/// 1. The changed sources are compiled in memory.
/// 2. This class loader loads the packages that depend on a changed class. All other packages are
///    shared with the tests, together with their machine code, which saves most of the time.
/// 3. [FirstNoticed] or a unit test runs in the copy.
final class Mutant extends ClassLoader {

  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /// One for each thread, because it keeps the indexes of the class path but is not thread-safe.
  private static final ThreadLocal<StandardJavaFileManager> FILES =
      ThreadLocal.withInitial(() -> COMPILER.getStandardFileManager(null, null, null));

  private final ClassFiles files;
  private final Map<String, byte[]> changed;
  private final Set<String> packages;

  /// @param roots the classes that are loaded again, with all that depend on them
  private Mutant(ClassFiles files, Map<String, byte[]> changed, Set<String> roots) {
    super(Mutant.class.getClassLoader());
    this.files = files;
    this.changed = changed;
    this.packages = files.packagesThatDependOn(roots);
  }

  /// A copy with a bug.
  static Mutant with(List<Edit> edits) {
    var changed = compile(edits);
    return new Mutant(ClassFiles.OF_SIMULATION, changed, changed.keySet());
  }

  /// A copy without a bug. A seed runs differently in a copy than outside of one (see
  /// [SimulatedFences#omitTags]), so only this is a control for a seed that has found a bug.
  static Mutant unchanged() {
    return new Mutant(ClassFiles.OF_SIMULATION, Map.of(), Set.of(FirstNoticed.class.getName()));
  }

  /// The failures of a unit test in two copies that differ only in the bug; null where it passes.
  record Failures(@Nullable Throwable withBug, @Nullable Throwable withoutBug) {}

  static Failures failuresOf(UnitMutation mutation) throws ReflectiveOperationException {
    var files = new ClassFiles(mutation.testClass());
    var changed = compile(List.of(mutation.edit()));
    return new Failures(
        new Mutant(files, changed, changed.keySet()).runTest(mutation),
        new Mutant(files, Map.of(), changed.keySet()).runTest(mutation));
  }

  private @Nullable Throwable runTest(UnitMutation mutation) throws ReflectiveOperationException {
    var test = mutation.testIn(this);
    var constructor = test.getDeclaringClass().getDeclaredConstructor();
    constructor.setAccessible(true);
    test.setAccessible(true);
    try {
      test.invoke(constructor.newInstance());
      return null;
    } catch (InvocationTargetException failed) {
      return failed.getCause();
    }
  }

  /// A failed check.
  ///
  /// @param text the first line of the violation
  record Finding(long seed, Property property, String text) {
    @Override
    public String toString() {
      return "seed " + seed + ", " + text;
    }
  }

  /// Runs the seeds from `from` to `to` until a check fails.
  ///
  /// @return null if no seed failed
  @Nullable Finding firstNoticed(Focus focus, Climate climate, long from, long to) {
    try {
      var found =
          (List<?>)
              loadClass(FirstNoticed.class.getName())
                  .getMethod("among", String.class, String.class, long.class, long.class)
                  .invoke(null, focus.name(), climate.name(), from, to);
      return found.isEmpty()
          ? null
          : new Finding(
              (Long) found.get(0), Property.valueOf((String) found.get(1)), (String) found.get(2));
    } catch (ReflectiveOperationException broken) {
      throw new IllegalStateException(broken);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!packages.contains(ClassFiles.packageOf(name))) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      var loaded = findLoadedClass(name);
      return loaded != null ? loaded : define(name);
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    var bytes = changed.getOrDefault(name, files.bytes(name));
    if (bytes == null) {
      throw new ClassNotFoundException(name);
    }
    return defineClass(name, bytes, 0, bytes.length);
  }

  /// The sources that a mutation changes, by class.
  ///
  /// @throws IllegalStateException if a source does not contain a replaced text exactly once
  static Map<String, String> sources(List<Edit> edits) {
    var sources = new LinkedHashMap<String, String>();
    for (var edit : edits) {
      var source = sources.computeIfAbsent(edit.type(), Mutant::source);
      sources.put(edit.type(), edit.in(source));
    }
    return sources;
  }

  private static Map<String, byte[]> compile(List<Edit> edits) {
    var output = new InMemory(FILES.get());
    var units = new ArrayList<JavaFileObject>();
    sources(edits).forEach((type, text) -> units.add(new SourceText(type, text)));
    var options = List.of("-proc:none", "-nowarn", "-Xlint:none", "-classpath", classPath());
    if (!COMPILER.getTask(null, output, null, options, null, units).call()) {
      throw new IllegalStateException("these edits do not compile: " + edits);
    }
    return output.classes();
  }

  private static String source(String type) {
    try {
      return Files.readString(Modules.find("src/main/java/" + type.replace('.', '/') + ".java"));
    } catch (IOException missing) {
      throw new UncheckedIOException(missing);
    }
  }

  private static String classPath() {
    return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
  }

  private static final class SourceText extends SimpleJavaFileObject {
    private final String text;

    SourceText(String type, String text) {
      super(URI.create("mutant:///" + type.replace('.', '/') + ".java"), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  private static final class InMemory extends ForwardingJavaFileManager<StandardJavaFileManager> {
    private final Map<String, ByteArrayOutputStream> written = new HashMap<>();

    InMemory(StandardJavaFileManager files) {
      super(files);
    }

    Map<String, byte[]> classes() {
      var classes = new HashMap<String, byte[]>();
      written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
      return classes;
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        JavaFileManager.Location location,
        String className,
        JavaFileObject.Kind kind,
        FileObject sibling) {
      return new SimpleJavaFileObject(URI.create("mutant:///" + className), kind) {
        @Override
        public OutputStream openOutputStream() {
          return written.computeIfAbsent(className, _ -> new ByteArrayOutputStream());
        }
      };
    }
  }
}
