package architecture;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/// A Java file, as text and as the syntax tree of the compiler.
record Source(Path path, String text, CompilationUnitTree tree, SourcePositions positions) {

  /// The empty interfaces of the starter in Pekko's packages, which are no packages of Sampo.
  static final String ANCHOR = "SampoAnchor.";

  static Source parse(Path path, String text) {
    return parse(List.of(new Text(path, text))).getFirst();
  }

  /// Parses all files in one task, because a task takes longer to create than a file to parse.
  private static List<Source> parse(List<Text> files) {
    var options = List.of("-proc:none");
    var compiler = ToolProvider.getSystemJavaCompiler();
    var task = (JavacTask) compiler.getTask(null, null, null, options, null, files);
    var sources = new ArrayList<Source>();
    try {
      for (var tree : task.parse()) {
        var file = files.get(sources.size());
        sources.add(
            new Source(file.path, file.text, tree, Trees.instance(task).getSourcePositions()));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return sources;
  }

  /// Every Java file below some directories, in the order of their paths.
  static List<Source> below(List<Path> roots) throws IOException {
    var files = new ArrayList<Text>();
    for (Path root : roots) {
      try (Stream<Path> paths = Files.walk(root)) {
        paths
            .filter(path -> path.toString().endsWith(".java"))
            .sorted()
            .forEach(path -> files.add(read(path)));
      }
    }
    return parse(files);
  }

  private static Text read(Path path) {
    try {
      return new Text(path, Files.readString(path));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  long lineOf(long position) {
    return tree.getLineMap().getLineNumber(position);
  }

  private static final class Text extends SimpleJavaFileObject {
    private final Path path;
    private final String text;

    Text(Path path, String text) {
      super(URI.create("string:///" + path.toString().replace('\\', '/')), Kind.SOURCE);
      this.path = path;
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }
}
