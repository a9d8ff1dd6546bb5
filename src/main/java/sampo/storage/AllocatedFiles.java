package sampo.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.Set;

/// Makes the native LevelDB report a full disk instead of ending the process.
///
/// LevelDB writes its files through memory maps. It lengthens a file with `ftruncate`, which takes
/// no space of the disk, and a write to the map ends the process with SIGBUS if there is none. So
/// the library gets another `ftruncate`, which also allocates the space and fails if it cannot.
/// LevelDB returns that failure to its caller. Before it fails, it takes what it needs of the
/// [DiskReserve].
final class AllocatedFiles {

  private static final Linker LINKER = Linker.nativeLinker();

  /// `int ftruncate(int descriptor, off_t length)`.
  private static final CFunction FTRUNCATE = CFunction.of("ftruncate");

  /// `int fallocate(int descriptor, int mode, off_t from, off_t length)`.
  private static final CFunction FALLOCATE = CFunction.of("fallocate");

  /// `int open(char* path, int flags, ...)`, here with the permissions of a new file.
  private static final CFunction OPEN = CFunction.of("open");

  private static final CFunction CLOSE = CFunction.of("close");

  /// `O_CREAT | O_RDWR | O_CLOEXEC`, and permissions for the owner only.
  private static final int NEW_FILE = 0x80042;

  private static final int PRIVATE = 0600;

  /// `ENOSPC` and `EDQUOT`. Other failures mean that the file system cannot allocate space ahead.
  private static final Set<Integer> NO_SPACE = Set.of(28, 122);

  private AllocatedFiles() {}

  /// Replaces the function in a library that this process has loaded.
  ///
  /// @throws IOException if the library has another format than expected
  static void install(LibraryImports library) throws IOException {
    library.replace("ftruncate", MethodHandles.lookup(), "resize");
    DiskReserve.serveLevelDb();
  }

  /// Sets the length of a file, and allocates its space. LevelDB calls this; an exception would end
  /// the process.
  ///
  /// @return 0, or -1 with the reason in `errno`
  @SuppressWarnings("unused") // called by the library
  private static int resize(long file, long length, long unused) {
    int descriptor = (int) file;
    try {
      int before = PrefilledPages.lengthOf(descriptor);
      int failure = allocate(descriptor, length);
      while (NO_SPACE.contains(failure) && DiskReserve.releaseStep()) {
        failure = allocate(descriptor, length);
      }
      if (!NO_SPACE.contains(failure)) {
        failure = -FTRUNCATE.call(descriptor, length);
      }
      if (failure == 0) {
        PrefilledPages.prepare(descriptor, before, length);
        return 0;
      }
      setErrno(failure);
      return -1;
    } catch (Throwable failed) {
      return -1;
    }
  }

  /// Creates a file and allocates its space, without writing anything.
  ///
  /// @return whether the file has its space; if not, it may be there all the same
  static boolean create(Path file, long length) {
    try (Arena memory = Arena.ofConfined()) {
      int descriptor = OPEN.call(memory.allocateFrom(file.toString()).address(), NEW_FILE, PRIVATE);
      if (descriptor < 0) {
        return false;
      }
      try {
        return allocate(descriptor, length) == 0;
      } finally {
        CLOSE.call(descriptor);
      }
    }
  }

  /// Returns 0 or the `errno` of the failure.
  private static int allocate(int descriptor, long length) {
    return length == 0 ? 0 : -FALLOCATE.call(descriptor, 0, 0, length);
  }

  /// Sets the `errno` that LevelDB reads. Only a full disk needs this function.
  @SuppressWarnings("restricted")
  private static void setErrno(int value) throws Throwable {
    MemorySegment function = LINKER.defaultLookup().findOrThrow("__errno_location");
    var errno =
        (MemorySegment)
            LINKER.downcallHandle(function, FunctionDescriptor.of(ADDRESS)).invokeExact();
    errno.reinterpret(JAVA_INT.byteSize()).set(JAVA_INT, 0, value);
  }
}
