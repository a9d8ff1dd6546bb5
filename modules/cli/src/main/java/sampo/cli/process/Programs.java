package sampo.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import com.google.protobuf.ByteString;
import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import sampo.cli.text.GoText;
import sampo.cli.text.RawText;
import sampo.storage.CFunction;

/// Runs the programs of `lock` and `watch`, with the caller's environment and with the exact bytes
/// of their arguments.
///
/// It calls `posix_spawnp`, because [ProcessBuilder] encodes both in the character set of the
/// locale, and replaces the bytes that are not valid in it.
public final class Programs {

  // The numbers of POSIX that Linux and macOS share.
  private static final int ENOENT = 2;
  private static final int EINTR = 4;
  private static final int E2BIG = 7;
  private static final int ENOEXEC = 8;
  private static final int EACCES = 13;
  private static final int POSIX_SPAWN_SETSIGMASK = 8;

  /// More than any C library needs for the opaque structures of `posix_spawnp`.
  private static final int STRUCT_BYTES = 1024;

  /// Lets a shell run a script that has no `#!` line.
  private static final List<ByteString> THROUGH_SHELL =
      Stream.of("/bin/sh", "-c", "exec \"$@\"", "sh").map(ByteString::copyFromUtf8).toList();

  private static final CFunction SPAWN = function("posix_spawnp");
  private static final CFunction WAIT = function("waitpid");
  private static final CFunction ACTIONS_INIT = function("posix_spawn_file_actions_init");
  private static final CFunction ACTIONS_DESTROY = function("posix_spawn_file_actions_destroy");
  private static final CFunction ADD_CLOSE = function("posix_spawn_file_actions_addclose");
  private static final CFunction ADD_OPEN = function("posix_spawn_file_actions_addopen");
  private static final CFunction ATTRIBUTES_INIT = function("posix_spawnattr_init");
  private static final CFunction ATTRIBUTES_DESTROY = function("posix_spawnattr_destroy");
  private static final CFunction SET_FLAGS = function("posix_spawnattr_setflags");
  private static final CFunction SET_MASK = function("posix_spawnattr_setsigmask");

  private Programs() {}

  private static CFunction function(String name) {
    return CFunction.find(name).orElseThrow(() -> new LinkageError("the C library has no " + name));
  }

  /// Runs a program with the output of this process, and waits for it, also after an interrupt.
  ///
  /// @param variables are added to the environment, as [RawText]
  /// @param sharesInput whether it may read the standard input of this process
  /// @return its exit code; 128 plus the number of the signal if one has ended it
  /// @throws CommandFailed if it cannot be started
  public static int run(
      List<ByteString> command, Map<String, String> variables, boolean sharesInput) {
    try (var memory = Arena.ofConfined()) {
      var environment = strings(memory, environment(variables));
      var pid = memory.allocate(JAVA_INT);
      int error = spawn(memory, pid, command, environment, sharesInput);
      if (error == ENOEXEC) {
        var words = Stream.concat(THROUGH_SHELL.stream(), command.stream()).toList();
        error = spawn(memory, pid, words, environment, sharesInput);
      }
      if (error != 0) {
        throw new CommandFailed(
            CommandFailed.FAILED,
            "cannot run %s: %s".formatted(GoText.quoted(command.getFirst()), reason(error)));
      }
      return await(memory, pid.get(JAVA_INT, 0));
    }
  }

  private static List<ByteString> environment(Map<String, String> variables) {
    var entries = new ArrayList<>(Invocation.callerEnvironment());
    variables.forEach((name, value) -> {
      var start = ByteString.copyFromUtf8(name + "=");
      entries.removeIf(entry -> entry.startsWith(start));
      entries.add(start.concat(RawText.bytes(value)));
    });
    return entries;
  }

  /// @return 0, or the number of the error
  private static int spawn(
      Arena memory,
      MemorySegment pid,
      List<ByteString> command,
      MemorySegment environment,
      boolean sharesInput) {
    long actions = struct(memory);
    long attributes = struct(memory);
    ACTIONS_INIT.call(actions);
    ATTRIBUTES_INIT.call(attributes);
    try {
      // The threads of the JVM block signals, and its sockets stay open across exec.
      SET_MASK.call(attributes, struct(memory));
      SET_FLAGS.call(attributes, POSIX_SPAWN_SETSIGMASK);
      Stream.of(Objects.requireNonNullElse(new File("/dev/fd").list(), new String[0]))
          .mapToInt(Integer::parseInt)
          .filter(descriptor -> descriptor > 2)
          .forEach(descriptor -> ADD_CLOSE.call(actions, descriptor));
      if (!sharesInput) {
        ADD_OPEN.call(actions, 0, memory.allocateFrom("/dev/null").address(), 0, 0);
      }
      var arguments = strings(memory, command);
      return SPAWN.call(
          pid.address(),
          arguments.get(ADDRESS, 0).address(),
          actions,
          attributes,
          arguments.address(),
          environment.address());
    } finally {
      ACTIONS_DESTROY.call(actions);
      ATTRIBUTES_DESTROY.call(attributes);
    }
  }

  private static int await(Arena memory, int pid) {
    var status = memory.allocate(JAVA_INT);
    int result;
    do {
      result = WAIT.call(pid, status.address(), 0);
    } while (result == -EINTR);
    if (result < 0) {
      throw new CommandFailed(
          CommandFailed.FAILED, "the exit code of the program is unknown: SIGCHLD is ignored");
    }
    int signal = status.get(JAVA_INT, 0) & 0x7f;
    return signal == 0 ? status.get(JAVA_INT, 0) >> 8 & 0xff : 128 + signal;
  }

  private static String reason(int error) {
    return switch (error) {
      case ENOENT -> "no such file or directory, or not found in PATH";
      case EACCES -> "permission denied: it must be an executable file";
      case E2BIG -> "argument list too long: Linux limits each variable to 128 KiB";
      default -> "error " + error + " of the operating system";
    };
  }

  /// The address of zeroed memory.
  private static long struct(Arena memory) {
    return memory.allocate(STRUCT_BYTES, Long.BYTES).address();
  }

  /// An array of C strings that ends with a null pointer.
  private static MemorySegment strings(Arena memory, List<ByteString> words) {
    var array = memory.allocate(ADDRESS, words.size() + 1L);
    for (int i = 0; i < words.size(); i++) {
      byte[] bytes = words.get(i).toByteArray();
      var string = memory.allocate(bytes.length + 1L);
      MemorySegment.copy(bytes, 0, string, JAVA_BYTE, 0, bytes.length);
      array.setAtIndex(ADDRESS, i, string);
    }
    return array;
  }
}
