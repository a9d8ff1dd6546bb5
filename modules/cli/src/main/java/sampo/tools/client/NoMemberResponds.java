package sampo.tools.client;

/// None of the endpoints could be reached.
public final class NoMemberResponds extends RuntimeException {

  private static final long serialVersionUID = 1;

  public NoMemberResponds(String message) {
    super(message);
  }
}
