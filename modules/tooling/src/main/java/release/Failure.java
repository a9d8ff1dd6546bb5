package release;

/// The reason why a release ends. Its message is for the user, and says what to do.
final class Failure extends RuntimeException {

  private static final long serialVersionUID = 1;

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is in a library
  Failure(String format, Object... arguments) {
    super(format.formatted(arguments));
  }
}
