package sampo.storage;

import com.google.common.hash.Hashing;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.fusesource.hawtjni.runtime.Library;
import org.fusesource.leveldbjni.JniDBFactory;
import org.fusesource.leveldbjni.internal.NativeDB;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The native library of LevelDB, which is in its jar and must be a file to be loaded.
///
/// By itself, LevelDB's Java part would write a new copy into the temporary folder at each start,
/// and a member that is killed would leave it there.
///
/// The jar of LevelDB JNI has builds for x86 only. Those for ARM64 are in Sampo's own jar, under
/// other names, so that they work beside whatever LevelDB JNI an application has (see
/// modules/core/pom.xml).
public final class NativeLibrary {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// Where LevelDB's Java part looks for the library first.
  private static final String FOLDER = "library.leveldbjni.path";

  /// The SHA-256 of the builds for ARM64 that were examined, by operating system. Others have built
  /// them, so no other content is loaded. They cannot be reproduced. They have memory barriers and
  /// the same JNI functions as the build for x86-64, and import no function for networks or
  /// processes. Apache Celeborn uses the one for Linux too; the TRON project publishes the one for
  /// macOS.
  static final Map<String, String> ARM64 =
      Map.of(
          "linux", "147950fea5a1dd619012bc654f50ed9df206fe012afad64def8075c33a567a40",
          "osx", "91eca32693e64f83cc049587e1ecc9dfe1d6e57d6284605fb1164eb82e46d340");

  /// Whether the library can be used; null before the first attempt to load it.
  @SuppressWarnings("NonFinalStaticField") // set once; a library cannot be unloaded
  private static @Nullable Boolean usable;

  private NativeLibrary() {}

  /// Loads the library, once in a process.
  ///
  /// @param folder where the library is kept for later starts
  /// @return whether it can be used. If not, [JavaLevelDb] must be used. A log line says why,
  ///   except on Windows, which never uses it
  public static synchronized boolean load(Path folder) {
    if (usable == null) {
      // Windows cannot delete a loaded library, and so not the directory of a closed member.
      usable = !Directories.isOnWindows(folder) && isLoaded(folder);
    }
    return usable;
  }

  private static boolean isLoaded(Path folder) {
    var library = new Library("leveldbjni", JniDBFactory.class);
    Path file = folder.resolve(library.getLibraryFileName());
    try {
      unpack(library, file);
      loadFile(file);
      DbOptions.giveByProperty(FOLDER, folder.toAbsolutePath().toString(), NativeDB.LIBRARY::load);
      return true;
    } catch (IOException | UnsatisfiedLinkError why) {
      LOGGER.warn(
          "the native library of LevelDB cannot be used here, so LevelDB in Java is, which is"
              + " slower: {}",
          why.getMessage());
      return false;
    }
  }

  /// Writes the library from the jar, unless the file has the same content.
  private static void unpack(Library library, Path file) throws IOException {
    byte[] content =
        System.getProperty("os.arch", "").equals("aarch64")
            ? forArm64(Library.getOperatingSystem())
            : resource(JniDBFactory.class, library.getPlatformSpecifcResourcePath());
    if (!Directories.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.deleteIfExists(file);
      Files.write(file, content);
    }
  }

  /// The build for an operating system on ARM64.
  static byte[] forArm64(String system) throws IOException {
    String name = "sampo/storage/" + system + "-arm64/libleveldbjni.";
    byte[] content = resource(NativeLibrary.class, name + (system.equals("osx") ? "jnilib" : "so"));
    if (!Hashing.sha256().hashBytes(content).toString().equals(ARM64.get(system))) {
      throw new IOException("the build for ARM64 in the jar is not the expected one");
    }
    return content;
  }

  private static byte[] resource(Class<?> owner, String name) throws IOException {
    try (InputStream in = owner.getResourceAsStream("/" + name)) {
      if (in == null) {
        throw new FileNotFoundException("there is none for this platform (" + name + ")");
      }
      return in.readAllBytes();
    }
  }

  @SuppressWarnings("restricted")
  private static void loadFile(Path file) throws IOException {
    System.load(file.toAbsolutePath().toString());
    if (Library.getOperatingSystem().equals("linux")) {
      var imports = new LibraryImports(file);
      AllocatedFiles.install(imports);
      ManifestGuard.install(imports);
      var _ = BlockChecksum.install(imports);
    }
  }
}
