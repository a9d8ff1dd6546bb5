package sampo.datadir;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.LoggerFactory;
import sampo.storage.CFunction;
import sampo.storage.Directories;
import sampo.storage.IoFailure;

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
    Directories.create(folder, Directories.permissions(folder, "rwx------"));
  }

  /// Takes the permissions of all other users from a directory and everything in it. Only the owner
  /// of a file may do that, so a failure is only a warning.
  static void restrictAll(Path root) {
    var failures = new ArrayList<IOException>();
    restrictAll(root, failures);
    if (!failures.isEmpty()) {
      LoggerFactory.getLogger("sampo.node")
          .warn(
              "other users may be able to read {} files in {}. If they must not, give"
                  + " these files to the user of the member: {}",
              failures.size(),
              root,
              IoFailure.text(failures.getFirst()));
    }
  }

  private static void restrictAll(Path path, List<IOException> failures) {
    try {
      var kind = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (kind.isDirectory()) {
        Directories.list(path).forEach(entry -> restrictAll(entry, failures));
      }
      if (kind.isDirectory() || kind.isRegularFile()) {
        restrict(path, kind.isDirectory() ? FOLDER : FILE);
      }
    } catch (NoSuchFileException | AccessDeniedException _) {
      // A file that is gone, or a directory such as lost+found, has none of the data.
    } catch (IOException failed) {
      failures.add(failed);
    }
  }

  private static void restrict(Path path, Set<PosixFilePermission> allowed) throws IOException {
    var view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    if (view != null && !allowed.containsAll(view.readAttributes().permissions())) {
      view.setPermissions(allowed);
    }
  }
}
