package sampo.cli.connect;

import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;
import sampo.backup.archive.UncertainTimelineException;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.EtcdLogEncoder;
import sampo.cli.process.Logging;
import sampo.config.InvalidSettings;
import sampo.config.flags.Environment;
import sampo.etcd.EtcdException;
import sampo.history.HistoryException;
import sampo.tools.client.Connection;
import sampo.tools.client.NoMemberResponds;
import sampo.tools.client.Reasons;
import sampo.util.text.Characters;

/// Turns every error into one line of text and an exit code. The codes are those of etcdctl.
public final class ExitCodes {

  private static final int FAILED = 1;
  private static final int NO_MEMBER_ANSWERS = 2;

  private ExitCodes() {}

  /// Handles wrong arguments. As in etcd the error is text, even if the log is JSON.
  public static int misused(ParameterException misuse, String[] args) {
    CommandLine command = misuse.getCommandLine();
    command
        .getErr()
        .printf(
            "%s: %s%s (see %s --help)%n",
            name(command), explained(misuse), suggestion(misuse), name(command));
    return command.getCommandSpec().exitCodeOnInvalidInput();
  }

  /// Names the environment variable that has set a flag to a malformed value. Other errors in the
  /// settings of a member name it already.
  private static String explained(ParameterException misuse) {
    String message = oneLine(misuse);
    var variables = misuse.getCommandLine().getDefaultValueProvider();
    return variables instanceof Environment given && !(misuse.getCause() instanceof InvalidSettings)
        ? given.explain(message)
        : message;
  }

  /// Handles a command that has failed.
  public static int failed(Exception failure, CommandLine command, ParseResult parsed) {
    switch (failure) {
      case NoMemberResponds silence -> {
        report(command, "Error: " + oneLine(silence));
        return NO_MEMBER_ANSWERS;
      }
      case CommandFailed reason -> {
        report(command, "Error: " + oneLine(reason));
        return reason.exitCode();
      }
      case EtcdException _, HistoryException _ -> report(command, "Error: " + oneLine(failure));
      case UncertainTimelineException choices ->
          report(
              command,
              name(command)
                  + ": "
                  + String.valueOf(choices.getMessage())
                      .lines()
                      .map(Characters::visible)
                      .collect(Collectors.joining("\n")));
      case StatusRuntimeException refused -> report(command, "Error: " + reason(refused));
      default -> report(command, name(command) + ": " + reason(failure));
    }
    return FAILED;
  }

  /// Prints an error, or logs it if the program that has started this one reads JSON.
  private static void report(CommandLine command, String error) {
    if (Logging.isUsuallyJson()) {
      LoggerFactory.getLogger("sampo.node").error(EtcdLogEncoder.FATAL, error);
    } else {
      command.getErr().println(error);
    }
  }

  /// Why something failed, in one line. The message of Java's exceptions for files is only a path.
  public static String reason(Throwable failure) {
    var cause = failure.getCause();
    return switch (failure) {
      case CompletionException _, ExecutionException _, UncheckedIOException _ when cause != null ->
          reason(cause);
      case StatusRuntimeException rejected ->
          Connection.neverReached(rejected)
              ? "no member answers there: " + Reasons.ofConnection(rejected)
              : Reasons.of(rejected.getStatus());
      case StatusException rejected -> reason(rejected.getStatus().asRuntimeException());
      case FileSystemException file when file.getReason() == null ->
          oneLine(file) + ": " + reasonOfFile(file);
      case InterruptedException _ -> "interrupted";
      default -> oneLine(failure);
    };
  }

  private static String reasonOfFile(FileSystemException failure) {
    return switch (failure) {
      case AccessDeniedException _ -> "permission denied";
      case NoSuchFileException _ -> "no such file or directory";
      case FileAlreadyExistsException _ -> "file exists";
      case NotDirectoryException _ -> "not a directory";
      case DirectoryNotEmptyException _ -> "directory not empty";
      default -> "cannot be used";
    };
  }

  private static String oneLine(Throwable failure) {
    String message = failure.getMessage();
    if (message == null) {
      var cause = failure.getCause();
      return cause == null ? failure.getClass().getSimpleName() : reason(cause);
    }
    return Characters.visible(message.strip());
  }

  private static String suggestion(ParameterException misuse) {
    StringWriter said = new StringWriter();
    if (misuse instanceof UnmatchedArgumentException unmatched) {
      UnmatchedArgumentException.printSuggestions(unmatched, new PrintWriter(said, true));
    }
    return said.toString().isBlank() ? "" : "; " + said.toString().strip().replaceAll("\\s+", " ");
  }

  private static String name(CommandLine command) {
    return command.getCommandSpec().qualifiedName();
  }
}
