package sampo.cli;

/// A command has failed with an exit code of etcdctl.
final class CommandFailed extends RuntimeException {

  static final int FAILED = 1;
  static final int BAD_CONNECTION = 2;
  static final int INVALID_INPUT = 3;
  static final int UNSUPPORTED = 4;
  static final int INTERRUPTED = 5;

  private static final long serialVersionUID = 1;

  private final int exitCode;

  CommandFailed(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  int exitCode() {
    return exitCode;
  }
}
