package sampo.memory;

import sampo.config.InvalidSettings;

/// A member cannot start, because its heap cannot hold the index. Its data are unchanged.
public final class IndexTooLarge extends InvalidSettings {

  private static final long serialVersionUID = 1;

  public IndexTooLarge(HeapNeed need) {
    super(need.rejection());
  }
}
