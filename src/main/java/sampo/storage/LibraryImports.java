package sampo.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Replaces functions that a loaded native library calls by methods in Java.
///
/// The library calls a function through an entry in its table of imported functions. This class
/// finds the entry in the ELF file and replaces the address in it. It is for Linux on x86-64 and
/// ARM64, whose tables have the same layout.
///
/// An application may bring another build of the library. So an entry is written only if Linux says
/// that it is in writable memory of this file; a hardened build protects its table.
final class LibraryImports {

  /// Offsets and constants of the ELF-64 format (https://refspecs.linuxfoundation.org/elf).
  private static final int PROGRAM_HEADERS = 32;

  private static final int PROGRAM_HEADER_COUNT = 56;
  private static final int PROGRAM_HEADER_BYTES = 56;
  private static final int TYPE_DYNAMIC = 2;
  private static final int TAG_PLT_BYTES = 2;
  private static final int TAG_STRINGS = 5;
  private static final int TAG_SYMBOLS = 6;
  private static final int TAG_PLT = 23;
  private static final int RELOCATION_BYTES = 24;
  private static final int SYMBOL_BYTES = 24;

  /// The type of all replacements, so that the JVM generates the code for the call only once (see
  /// [CFunction]). Arguments and bits that a function does not have are undefined.
  private static final FunctionDescriptor TYPE =
      FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG);

  private final Path library;
  private final ByteBuffer elf;
  private final List<Mapping> mappings;

  /// Addresses of this process that show the file; `to` is the first one after them.
  private record Mapping(long from, long to, boolean isWritable) {

    /// @param line of `/proc/self/maps`
    static Mapping of(String line) {
      String[] fields = line.split("[- ]", 3);
      return new Mapping(
          Long.parseUnsignedLong(fields[0], 16),
          Long.parseUnsignedLong(fields[1], 16),
          fields[2].startsWith("rw"));
    }

    boolean canWrite(long address) {
      return isWritable && from <= address && address <= to - ADDRESS.byteSize();
    }
  }

  /// @param library a library that this process has loaded
  LibraryImports(Path library) throws IOException {
    this.library = library;
    this.elf = ByteBuffer.wrap(Files.readAllBytes(library)).order(ByteOrder.LITTLE_ENDIAN);
    this.mappings = mappings(library);
  }

  /// Makes the library call a method instead of a function.
  ///
  /// @param function the symbol of the function
  /// @param owner the lookup of the class that has the method
  /// @param method a static method that takes three `long` and returns an `int`. An exception in it
  ///   ends the process
  /// @throws IOException if the library has another format than expected
  @SuppressWarnings("restricted")
  void replace(String function, MethodHandles.Lookup owner, String method) throws IOException {
    try {
      MethodHandle target = owner.findStatic(owner.lookupClass(), method, TYPE.toMethodType());
      MemorySegment.ofAddress(addressOf(function))
          .reinterpret(ADDRESS.byteSize())
          .set(ADDRESS, 0, Linker.nativeLinker().upcallStub(target, TYPE, Arena.global()));
    } catch (ReflectiveOperationException missing) {
      throw new LinkageError(method, missing);
    }
  }

  /// The places of the library in the memory of this process, in ascending order.
  private static List<Mapping> mappings(Path library) throws IOException {
    String file = library.toRealPath().toString();
    // The names of other files need not be UTF-8.
    var maps = new String(Files.readAllBytes(Path.of("/proc/self/maps")), StandardCharsets.UTF_8);
    var found = maps.lines().filter(map -> map.endsWith(" " + file)).map(Mapping::of).toList();
    if (found.isEmpty()) {
      throw new IOException(file + " is not loaded");
    }
    return found;
  }

  private long addressOf(String function) throws IOException {
    long address;
    try {
      address = mappings.getFirst().from() + entryOf(function);
    } catch (IndexOutOfBoundsException | ArithmeticException malformed) {
      throw new IOException(library + " has an unknown format", malformed);
    }
    if (mappings.stream().noneMatch(mapping -> mapping.canWrite(address))) {
      throw new IOException("the entry for " + function + " in " + library + " is read-only");
    }
    return address;
  }

  /// The place of the entry for an imported function, from the beginning of the library. The tables
  /// that are read here have the same place in the file as in memory.
  private long entryOf(String function) throws IOException {
    int dynamic = dynamicSection(elf);
    int strings = value(elf, dynamic, TAG_STRINGS);
    int symbols = value(elf, dynamic, TAG_SYMBOLS);
    int first = value(elf, dynamic, TAG_PLT);
    int end = first + value(elf, dynamic, TAG_PLT_BYTES);
    for (int at = first; at < end; at += RELOCATION_BYTES) {
      int symbol = elf.getInt(at + Long.BYTES + Integer.BYTES);
      int name = strings + elf.getInt(symbols + symbol * SYMBOL_BYTES);
      if (isAt(elf, name, function)) {
        return elf.getLong(at);
      }
    }
    throw new IOException(library + " does not import " + function);
  }

  private static int dynamicSection(ByteBuffer elf) throws IOException {
    int at = Math.toIntExact(elf.getLong(PROGRAM_HEADERS));
    for (int i = elf.getShort(PROGRAM_HEADER_COUNT); i > 0; i--) {
      if (elf.getInt(at) == TYPE_DYNAMIC) {
        return Math.toIntExact(elf.getLong(at + Long.BYTES));
      }
      at += PROGRAM_HEADER_BYTES;
    }
    throw new IOException("no dynamic section");
  }

  private static int value(ByteBuffer elf, int dynamic, int tag) {
    int at = dynamic;
    while (elf.getLong(at) != tag) {
      at += 2 * Long.BYTES;
    }
    return Math.toIntExact(elf.getLong(at + Long.BYTES));
  }

  private static boolean isAt(ByteBuffer elf, int at, String name) {
    for (int i = 0; i < name.length(); i++) {
      if (elf.get(at + i) != name.charAt(i)) {
        return false;
      }
    }
    return elf.get(at + name.length()) == 0;
  }
}
