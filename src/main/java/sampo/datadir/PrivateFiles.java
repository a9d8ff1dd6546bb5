package sampo.datadir;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import sampo.storage.CFunction;
import sampo.storage.Directories;

/// Folders and files that only the user of the member can read. They hold all keys and values.
public final class PrivateFiles {

  private static final Set<PosixFilePermission> FOLDER =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");

  /// The permissions that new files do not get: all of other users.
  private static final int OTHERS = 077;

  private PrivateFiles() {}

  /// Lets this process create files that only its user can access, whatever umask it was started
  /// with. LevelDB would give its files the permissions that the umask allows.
  ///
  /// For programs of Sampo only: in an application, the folder of the member keeps other users out.
  public static void restrictNewFiles() {
    CFunction.find("umask").ifPresent(umask -> umask.call(OTHERS));
  }

  /// Creates a folder and its missing parents, and makes them durable. An existing folder keeps its
  /// permissions.
  public static void createFolder(Path folder) throws IOException {
    if (Directories.isDirectory(folder)) {
      return;
    }
    Path parent = folder.toAbsolutePath().getParent();
    if (parent != null) {
      createFolder(parent);
    }
    Files.createDirectory(folder);
    restrict(folder, FOLDER);
    if (parent != null) {
      Directories.sync(parent);
    }
  }

  /// Takes the permissions of all other users from a folder and everything in it.
  static void restrictAll(Path root) throws IOException {
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes)
              throws IOException {
            restrict(folder, FOLDER);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (attributes.isRegularFile()) {
              restrict(file, FILE);
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }
        });
  }

  private static void restrict(Path path, Set<PosixFilePermission> allowed) throws IOException {
    var view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    if (view != null && !allowed.containsAll(view.readAttributes().permissions())) {
      view.setPermissions(allowed);
    }
  }
}
