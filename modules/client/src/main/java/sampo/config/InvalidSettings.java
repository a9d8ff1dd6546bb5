package sampo.config;

/// A member cannot start with its settings. The message is one line for the operator.
public class InvalidSettings extends IllegalArgumentException {

  private static final long serialVersionUID = 1;

  public InvalidSettings(String message) {
    super(message);
  }
}
