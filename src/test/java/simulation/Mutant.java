package simulation;

import build.Modules;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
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

/// A second copy of this program in this process, with a [Mutation] compiled into it. The sources
/// stay as they are, and need no switch for the bug.
///
/// 1. The changed sources are compiled in memory.
/// 2. This class loader loads the packages that depend on a changed class. All other packages are
///    shared with the tests, together with their machine code, which saves most of the time.
/// 3. [FirstNoticed] runs in the copy.
final class Mutant extends ClassLoader {

  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /// One for each thread, because it keeps the indexes of the class path but is not thread-safe.
  private static final ThreadLocal<StandardJavaFileManager> FILES =
      ThreadLocal.withInitial(() -> COMPILER.getStandardFileManager(null, null, null));

  private final Map<String, byte[]> changed;
  private final Set<String> packages;

  private Mutant(Map<String, byte[]> changed) {
    super(Mutant.class.getClassLoader());
    this.changed = changed;
    this.packages = ClassFiles.OF_SIMULATION.packagesThatDependOn(changed.keySet());
  }

  /// A failed check.
  ///
  /// @param violation the check and what it has found
  record Finding(long seed, String violation) {}

  /// Runs seeds until a check fails: first the one that is known to find the bug, then all others.
  ///
  /// @param known a seed, or 0 if none is known
  /// @param seeds the largest number of seeds
  /// @return null if no seed failed
  static @Nullable Finding firstNoticed(Mutation mutation, long known, long seeds) {
    var mutant = new Mutant(compile(mutation));
    var finding = known == 0 ? null : mutant.noticedAmong(mutation, known, 1);
    return finding != null ? finding : mutant.noticedAmong(mutation, 1, seeds);
  }

  private @Nullable Finding noticedAmong(Mutation mutation, long from, long count) {
    try {
      var found =
          loadClass(FirstNoticed.class.getName())
              .getMethod("among", String.class, String.class, long.class, long.class)
              .invoke(null, mutation.focus().name(), mutation.climate().name(), from, count);
      return found instanceof Map.Entry<?, ?> entry
          ? new Finding((Long) entry.getKey(), (String) entry.getValue())
          : null;
    } catch (ReflectiveOperationException broken) {
      throw new IllegalStateException(mutation.fault(), broken);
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
    var bytes = changed.getOrDefault(name, ClassFiles.OF_SIMULATION.bytes(name));
    if (bytes == null) {
      throw new ClassNotFoundException(name);
    }
    return defineClass(name, bytes, 0, bytes.length);
  }

  /// The sources that a mutation changes, by class.
  ///
  /// @throws IllegalStateException if a source does not contain a replaced text exactly once
  static Map<String, String> sources(Mutation mutation) {
    var sources = new LinkedHashMap<String, String>();
    for (var edit : mutation.edits()) {
      var source = sources.computeIfAbsent(edit.type(), Mutant::source);
      sources.put(edit.type(), edit.in(source));
    }
    return sources;
  }

  private static Map<String, byte[]> compile(Mutation mutation) {
    var files = new InMemory(FILES.get());
    var units = new ArrayList<JavaFileObject>();
    sources(mutation).forEach((type, text) -> units.add(new SourceText(type, text)));
    var options = List.of("-proc:none", "-nowarn", "-Xlint:none", "-classpath", classPath());
    if (!COMPILER.getTask(null, files, null, options, null, units).call()) {
      throw new IllegalStateException("\"" + mutation + "\" does not compile");
    }
    return files.classes();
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
