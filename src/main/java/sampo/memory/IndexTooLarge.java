package sampo.memory;

/// A member cannot start, because its heap cannot hold the index. Its data are unchanged. The
/// message is one line for the operator.
public final class IndexTooLarge extends RuntimeException {

  private static final long serialVersionUID = 1;

  public IndexTooLarge(HeapNeed need) {
    super(need.rejection());
  }
}
