package sampo.storage;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.fusesource.hawtjni.runtime.Library;
import org.fusesource.leveldbjni.JniDBFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The native library of LevelDB, which is in its jar and must be a file to be loaded.
///
/// By itself, LevelDB's Java part would write a new copy into the temporary folder at each start,
/// and a member that is killed would leave it there.
public final class NativeLibrary {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// Where LevelDB's Java part looks for the library first.
  private static final String FOLDER = "library.leveldbjni.path";

  /// Whether LevelDB in Java writes through memory maps, which fail with an `Error` on a full disk.
  private static final String JAVA_MAPS = "leveldb.mmap";

  /// Whether the library can be used; null before the first attempt to load it.
  @SuppressWarnings("NonFinalStaticField") // set once; a library cannot be unloaded
  private static @Nullable Boolean usable;

  private NativeLibrary() {}

  /// Loads the library, once in a process.
  ///
  /// @param folder where the library is kept for later starts
  /// @return whether it can be used. If not, a log line says why, and [JavaLevelDb] must be used
  public static synchronized boolean load(Path folder) {
    if (usable == null) {
      usable = isLoaded(folder);
    }
    return usable;
  }

  private static boolean isLoaded(Path folder) {
    var library = new Library("leveldbjni", JniDBFactory.class);
    Path file = folder.resolve(library.getLibraryFileName());
    try {
      unpack(library, file);
      loadFile(file);
      System.setProperty(FOLDER, folder.toAbsolutePath().toString());
      return true;
    } catch (IOException | UnsatisfiedLinkError why) {
      LOGGER.warn(
          "the native library of LevelDB cannot be used here, so LevelDB in Java is, which is"
              + " slower: {}",
          why.getMessage());
      System.setProperty(JAVA_MAPS, "false");
      return false;
    }
  }

  /// Writes the library from the jar, unless the file has the same content.
  private static void unpack(Library library, Path file) throws IOException {
    String name = library.getPlatformSpecifcResourcePath();
    try (InputStream in = JniDBFactory.class.getClassLoader().getResourceAsStream(name)) {
      if (in == null) {
        throw new FileNotFoundException("there is none for this platform (" + name + ")");
      }
      byte[] content = in.readAllBytes();
      if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.deleteIfExists(file);
        Files.write(file, content);
      }
    }
  }

  @SuppressWarnings("restricted")
  private static void loadFile(Path file) throws IOException {
    System.load(file.toAbsolutePath().toString());
    if (Library.getOperatingSystem().equals("linux")) {
      var imports = new LibraryImports(file);
      AllocatedFiles.install(imports);
      var _ = BlockChecksum.install(imports);
    }
  }
}
