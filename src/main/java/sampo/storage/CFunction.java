package sampo.storage;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.Optional;

/// A function of the C library that takes up to six integers or addresses, and returns an integer.
///
/// The JVM creates code for each type of function that a process calls, which takes some ten
/// milliseconds of its start. So all functions are called with the same type: six numbers of 64
/// bits. x86-64 and AArch64 pass that many arguments in registers, where a function reads only as
/// many arguments and bits as it has.
public final class CFunction {

  private static final int MAX_ARGUMENTS = 6;

  private static final Linker LINKER = Linker.nativeLinker();

  private static final FunctionDescriptor TYPE =
      FunctionDescriptor.of(
          JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

  private final MethodHandle function;

  private CFunction(MethodHandle function) {
    this.function = function;
  }

  /// Returns the function with a name; nothing if the C library of this platform has none.
  @SuppressWarnings("restricted")
  public static Optional<CFunction> find(String name) {
    return LINKER
        .defaultLookup()
        .find(name)
        .map(address ->
            new CFunction(
                LINKER.downcallHandle(address, TYPE, Linker.Option.captureCallState("errno"))));
  }

  /// The same for a function that every platform has on which the caller runs.
  static CFunction of(String name) {
    return find(name).orElseThrow(() -> new LinkageError("the C library has no " + name));
  }

  /// Calls the function.
  ///
  /// @return its result; the negative `errno` if the result is -1
  public int call(long... arguments) {
    long[] all = Arrays.copyOf(arguments, MAX_ARGUMENTS);
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment errno = memory.allocate(Linker.Option.captureStateLayout());
      int result =
          (int) function.invokeExact(errno, all[0], all[1], all[2], all[3], all[4], all[5]);
      return result == -1 ? -errno.get(JAVA_INT, 0) : result;
    } catch (Throwable failed) {
      throw new LinkageError("a function of the C library cannot be called", failed);
    }
  }
}
