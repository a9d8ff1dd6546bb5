package sampo.state.mvcc.index;

import org.jspecify.annotations.Nullable;

/// Builds a new index from a published one, which does not change. Nodes are copied once, when they
/// are first changed, and then modified in place.
public final class IndexEdit {

  private Object owner = new Object();
  private IndexNode root;

  public IndexEdit(IndexNode root) {
    this.root = root;
  }

  /// The edited index. The next edit may modify it, so only the last one may be published.
  public IndexNode root() {
    return root;
  }

  /// The edited index, which later changes do not modify.
  public IndexNode freeze() {
    owner = new Object();
    return root;
  }

  @Nullable
  public KeyHistory get(byte[] key) {
    return root.get(key);
  }

  /// Sets the history of a key.
  public void put(byte[] key, KeyHistory history) {
    if (root.isFull()) {
      root = IndexBranch.above(owner, root, key);
    }
    root = root.put(owner, key, history);
  }

  /// Sets the history of a key. If `history` is null, removes the key, which must exist.
  public void set(byte[] key, @Nullable KeyHistory history) {
    if (history != null) {
      put(key, history);
      return;
    }
    root = root.remove(owner, key);
    while (root instanceof IndexBranch branch && branch.size == 1) {
      root = branch.child(0);
    }
  }
}
