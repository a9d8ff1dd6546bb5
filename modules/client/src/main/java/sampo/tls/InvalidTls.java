package sampo.tls;

/// TLS files or settings that cannot be used. The message says in one line what is wrong.
public final class InvalidTls extends RuntimeException {

  private static final long serialVersionUID = 1;

  public InvalidTls(String message) {
    super(message);
  }
}
