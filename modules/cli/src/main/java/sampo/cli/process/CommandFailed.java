package sampo.cli.process;

/// A command has failed with an exit code of etcdctl.
public final class CommandFailed extends RuntimeException {

  public static final int FAILED = 1;
  public static final int BAD_CONNECTION = 2;
  public static final int INVALID_INPUT = 3;
  public static final int UNSUPPORTED = 4;
  public static final int INTERRUPTED = 5;

  private static final long serialVersionUID = 1;

  private final int exitCode;

  public CommandFailed(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  public int exitCode() {
    return exitCode;
  }
}
