package sampo.backup.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes a file of bbolt from its first to its last byte, with memory for a few pages.
///
/// The first page says how long the file is and where the root bucket is, so both are decided
/// before the first row is known. [Size] gives an upper bound of the pages that the announced rows
/// need. The root bucket is in the last page, and the pages before it that are not needed are free.
///
/// 1. The sizes of all buckets are announced.
/// 2. For each bucket, in any order: [#begin], [#row] for each row in key order, [#end].
/// 3. [#finish].
///
/// A leaf page goes on over about 64 KiB, so that few bytes at the ends of pages are unused. etcd
/// splits it when it first writes to it.
///
/// The writer must keep two rules that bbolt's own check does not test, or a later write by etcd
/// destroys the tree: a branch page has at least two children, and its keys are the first keys of
/// its children.
public final class BoltWriter {

  /// The longest key that bbolt accepts.
  public static final int MAX_KEY_BYTES = Page.MAX_KEY_BYTES;

  static final int PAGE_BYTES = 4096;

  /// A page ends after the row with which its rows have this size.
  private static final int LEAF_BYTES = 64 << 10;

  private static final int BRANCH_BYTES = 3600;

  /// The children that a branch page leaves to the next one. bbolt fails if a page has only one.
  private static final int MIN_CHILDREN = 2;

  private static final int BUCKET_HEADER_BYTES = 16;

  private final Consumer<byte[]> out;
  private final Map<String, Size> announced;
  private final long rootPage;
  private final long pages;

  /// The top page of each bucket that is written.
  private final NavigableMap<String, Long> tops = new TreeMap<>();

  private long nextPage;
  private @Nullable Tree tree;

  /// The rows of a bucket that is to be written.
  ///
  /// @param rows their number
  /// @param bytes the size of all keys and values
  /// @param longestKey the size of the longest key
  public record Size(long rows, long bytes, int longestKey) {

    public static final Size EMPTY = new Size(0, 0, 0);

    /// The size with one more row.
    public Size plus(byte[] key, byte[] value) {
      return new Size(
          rows + 1, bytes + key.length + value.length, Math.max(longestKey, key.length));
    }

    /// The most pages that the bucket needs. Each leaf page but the last is full, and each page but
    /// the last of a level wastes less than one page at its end.
    private long pages() {
      long nodes = (bytes + rows * Page.ELEMENT_BYTES) / LEAF_BYTES + 1;
      long pages = pages(nodes, bytes + rows * Page.ELEMENT_BYTES);
      while (nodes > 1) {
        long children = nodes * (longestKey + Page.ELEMENT_BYTES);
        nodes = Math.min(children / BRANCH_BYTES + 1, nodes / MIN_CHILDREN);
        pages += pages(nodes, children);
      }
      return pages;
    }

    private static long pages(long nodes, long bytes) {
      return nodes + (nodes * Page.HEADER_BYTES + bytes) / PAGE_BYTES;
    }
  }

  /// Begins a file.
  ///
  /// @param buckets the names of all buckets, and at least the size that their rows will have
  /// @param out receives the bytes of the file, in pieces of whole pages
  public BoltWriter(Map<String, Size> buckets, Consumer<byte[]> out) {
    this.out = out;
    this.announced = Map.copyOf(buckets);
    int rootBytes = Page.HEADER_BYTES;
    long bound = 2;
    for (var bucket : buckets.entrySet()) {
      int name = bucket.getKey().getBytes(StandardCharsets.UTF_8).length;
      rootBytes += Page.ELEMENT_BYTES + name + BUCKET_HEADER_BYTES;
      bound += bucket.getValue().pages();
    }
    this.rootPage = bound;
    this.pages = bound + Math.ceilDiv(rootBytes, PAGE_BYTES);
    meta(2);
    meta(1);
  }

  /// The length of the file in bytes.
  public long length() {
    return pages * PAGE_BYTES;
  }

  private void meta(long transaction) {
    byte[] bytes = new byte[PAGE_BYTES];
    ByteBuffer page = begin(bytes, Page.META, 0);
    new Meta(PAGE_BYTES, rootPage, pages, transaction).to(page);
    write(bytes);
  }

  /// Writes the header of the next page, and returns a buffer for the rest of it.
  private ByteBuffer begin(byte[] bytes, int flags, int elements) {
    var page = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    page.putLong(nextPage).putShort((short) flags).putShort((short) elements);
    return page.putInt(bytes.length / PAGE_BYTES - 1);
  }

  /// Begins a bucket.
  public void begin(String bucket) {
    if (tree != null || !announced.containsKey(bucket) || tops.containsKey(bucket)) {
      throw new IllegalStateException("bucket " + bucket);
    }
    tops.put(bucket, 0L);
    tree = new Tree(bucket);
  }

  private Tree tree() {
    if (tree == null) {
      throw new IllegalStateException("no bucket has begun");
    }
    return tree;
  }

  /// Adds a row to the current bucket. Its key must be above the one before.
  public void row(byte[] key, byte[] value) {
    if (key.length == 0 || key.length > Page.MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "a file of bbolt cannot have a key of %d bytes".formatted(key.length));
    }
    tree().row(key, value);
  }

  /// Ends the current bucket.
  public void end() {
    tops.put(tree().bucket, tree().finish());
    tree = null;
  }

  /// Ends the file.
  public void finish() {
    if (tree != null || tops.size() < announced.size() || nextPage > rootPage) {
      throw new IllegalStateException(
          "%d of %d buckets, %d of %d pages"
              .formatted(tops.size(), announced.size(), nextPage, rootPage));
    }
    while (nextPage < rootPage) {
      long free = Math.min(rootPage - nextPage, LEAF_BYTES / PAGE_BYTES);
      write(new byte[(int) free * PAGE_BYTES]);
    }
    var root = new Node(true);
    tops.forEach((name, top) -> {
      var value = ByteBuffer.allocate(BUCKET_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      root.add(name.getBytes(StandardCharsets.UTF_8), value.putLong(top).array());
    });
    root.write(Page.BUCKET);
  }

  private void write(byte[] page) {
    nextPage += page.length / PAGE_BYTES;
    out.accept(page);
  }

  /// The elements of the next page.
  private final class Node {
    final boolean isLeaf;
    final List<byte[]> keys = new ArrayList<>();
    final List<byte[]> values = new ArrayList<>();

    /// The size of the elements with their keys and values.
    int size;

    Node(boolean isLeaf) {
      this.isLeaf = isLeaf;
    }

    /// @param value in a branch page the number of the child, 8 bytes
    void add(byte[] key, byte[] value) {
      keys.add(key);
      values.add(value);
      size = Math.addExact(size, sizeOf(keys.size() - 1));
    }

    private int sizeOf(int i) {
      return Page.ELEMENT_BYTES + keys.get(i).length + (isLeaf ? values.get(i).length : 0);
    }

    int sizeOfLast(int count) {
      return IntStream.range(keys.size() - count, keys.size()).map(this::sizeOf).sum();
    }

    /// Takes the last elements out into another node.
    Node splitOff(int count) {
      var rest = new Node(isLeaf);
      int from = keys.size() - count;
      for (int i = from; i < keys.size(); i++) {
        rest.add(keys.get(i), values.get(i));
      }
      keys.subList(from, keys.size()).clear();
      values.subList(from, values.size()).clear();
      size -= rest.size;
      return rest;
    }

    /// Writes the page.
    ///
    /// @param flags those of each element of a leaf page
    /// @return the number of the page
    long write(int flags) {
      byte[] bytes = new byte[Math.ceilDiv(Page.HEADER_BYTES + size, PAGE_BYTES) * PAGE_BYTES];
      ByteBuffer page = begin(bytes, isLeaf ? Page.LEAF : Page.BRANCH, keys.size());
      int position = keys.size() * Page.ELEMENT_BYTES;
      for (int i = 0; i < keys.size(); i++) {
        int key = keys.get(i).length;
        if (isLeaf) {
          int value = values.get(i).length;
          page.putInt(flags).putInt(position).putInt(key).putInt(value);
          position += value;
        } else {
          page.putInt(position).putInt(key).put(values.get(i));
        }
        position += key - Page.ELEMENT_BYTES;
      }
      for (int i = 0; i < keys.size(); i++) {
        page.put(keys.get(i));
        if (isLeaf) {
          page.put(values.get(i));
        }
      }
      long id = nextPage;
      BoltWriter.this.write(bytes);
      return id;
    }
  }

  /// The open pages of a bucket: one leaf page, and one branch page for each level above.
  private final class Tree {
    final String bucket;
    private Node leaf = new Node(true);
    private final List<Node> branches = new ArrayList<>();

    Tree(String bucket) {
      this.bucket = bucket;
    }

    void row(byte[] key, byte[] value) {
      leaf.add(key, value);
      if (leaf.size >= LEAF_BYTES) {
        add(0, leaf.keys.getFirst(), leaf.write(0));
        leaf = new Node(true);
      }
    }

    /// Adds a page to the branch page above it. A full branch page is written once it can leave
    /// enough children to the next one.
    private void add(int level, byte[] firstKey, long page) {
      if (level == branches.size()) {
        branches.add(new Node(false));
      }
      Node branch = branches.get(level);
      var child = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      branch.add(firstKey, child.putLong(page).array());
      if (branch.keys.size() >= 2 * MIN_CHILDREN
          && branch.size - branch.sizeOfLast(MIN_CHILDREN) >= BRANCH_BYTES) {
        branches.set(level, branch.splitOff(MIN_CHILDREN));
        add(level + 1, branch.keys.getFirst(), branch.write(0));
      }
    }

    /// Writes the open pages.
    ///
    /// @return the number of the top page
    long finish() {
      if (!leaf.keys.isEmpty() || branches.isEmpty()) {
        byte[] first = leaf.keys.isEmpty() ? new byte[0] : leaf.keys.getFirst();
        add(0, first, leaf.write(0));
      }
      for (int level = 0; ; level++) {
        Node branch = branches.get(level);
        if (level == branches.size() - 1 && branch.keys.size() == 1) {
          return ByteBuffer.wrap(branch.values.getFirst()).order(ByteOrder.LITTLE_ENDIAN).getLong();
        }
        add(level + 1, branch.keys.getFirst(), branch.write(0));
      }
    }
  }
}
