package sampo.backup.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A file of bbolt, open for reading. It may go on after its last page, for example with a digest.
///
/// All methods raise [BoltException] if the file is damaged. Only one thread at a time may use it.
public final class BoltFile implements Closeable {

  /// The largest value of bbolt, as far as an array can hold it.
  private static final int MAX_VALUE_BYTES = Integer.MAX_VALUE - 8;

  /// A value is in memory up to three times while it is restored.
  private static final int COPIES_OF_VALUE = 3;

  /// The sizes of pages that bbolt looks for, as powers of two.
  private static final int MIN_PAGE_SHIFT = 10;

  private static final int MAX_PAGE_SHIFT = 24;
  private static final int BUCKET_HEADER_BYTES = 16;

  /// The most buckets that are read. etcd has ten, and all of them are in memory.
  private static final int MAX_BUCKETS = 1000;

  private final FileChannel channel;
  private final Meta meta;

  /// The value of each bucket: 16 bytes, of which the first 8 are the top page of its tree. If they
  /// are 0, a whole leaf page follows.
  private final TreeMap<String, Bucket> buckets = new TreeMap<>();

  private record Bucket(byte[] value, long offset) {}

  private BoltFile(FileChannel channel, Meta meta) throws IOException {
    this.channel = channel;
    this.meta = meta;
    var root = new BoltCursor(this, page(meta.root()), true);
    while (root.next()) {
      if (root.value().length < BUCKET_HEADER_BYTES) {
        throw new BoltException(root.valueOffset(), "a bucket without its top page");
      }
      if (root.value().length > meta.pageSize() || buckets.size() == MAX_BUCKETS) {
        throw new BoltException(root.valueOffset(), "more or larger buckets than any etcd has");
      }
      buckets.put(
          new String(root.key(), StandardCharsets.UTF_8),
          new Bucket(root.value(), root.valueOffset()));
    }
  }

  /// Reads the names of the buckets of a file. The channel is closed with the result, or if this
  /// method fails.
  ///
  /// @throws BoltException if it is no file of bbolt, corrupt, or shorter than it was
  public static BoltFile open(FileChannel channel) throws IOException {
    try {
      return new BoltFile(channel, meta(channel));
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /// Whether the first bytes of a file have the magic number of a meta page, in any byte order.
  public static boolean hasMagic(byte[] head) {
    var bytes = ByteBuffer.wrap(head);
    return IntStream.concat(
            IntStream.of(0), IntStream.rangeClosed(MIN_PAGE_SHIFT, MAX_PAGE_SHIFT).map(n -> 1 << n))
        .filter(page -> page + Page.HEADER_BYTES + Integer.BYTES <= head.length)
        .map(page -> bytes.getInt(page + Page.HEADER_BYTES))
        .anyMatch(magic -> magic == Meta.MAGIC || magic == Integer.reverseBytes(Meta.MAGIC));
  }

  private static Meta meta(FileChannel file) throws IOException {
    Meta first = metaAt(file, 0);
    Meta second = first == null ? search(file) : metaAt(file, first.pageSize());
    Meta newest =
        first == null || (second != null && second.transaction() > first.transaction())
            ? second
            : first;
    if (newest == null) {
      throw explain(file);
    }
    int size = newest.pageSize();
    if (Integer.bitCount(size) != 1 || size < 1 << MIN_PAGE_SHIFT || size > 1 << MAX_PAGE_SHIFT) {
      throw new BoltException(0, "a page size of " + Integer.toUnsignedLong(size) + " bytes");
    }
    if (newest.pages() < 3 || newest.pages() > file.size() / size) {
      throw new BoltException(
          file.size(),
          "the file ends too early: it has had %s pages of %d bytes"
              .formatted(Long.toUnsignedString(newest.pages()), size));
    }
    return newest;
  }

  /// Looks for the second meta page, whose position depends on the page size.
  private static @Nullable Meta search(FileChannel file) throws IOException {
    for (int shift = MIN_PAGE_SHIFT; shift <= MAX_PAGE_SHIFT; shift++) {
      Meta found = metaAt(file, 1L << shift);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private static @Nullable Meta metaAt(FileChannel file, long page) throws IOException {
    var content = ByteBuffer.allocate(Meta.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return page >= 0 && read(file, content, page + Page.HEADER_BYTES) ? Meta.of(content) : null;
  }

  /// Says why neither meta page is valid.
  private static BoltException explain(FileChannel file) throws IOException {
    var content = ByteBuffer.allocate(Meta.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    boolean whole = read(file, content, Page.HEADER_BYTES);
    int magic = content.getInt(0);
    if (whole && magic == Integer.reverseBytes(Meta.MAGIC)) {
      return new BoltException(
          Page.HEADER_BYTES,
          "the file is from a machine with another byte order, and can only be read on such a one");
    }
    if (!whole || magic != Meta.MAGIC) {
      return new BoltException(Page.HEADER_BYTES, "the file does not begin as one of bbolt");
    }
    int version = content.getInt(4);
    return version == Meta.VERSION
        ? new BoltException(Page.HEADER_BYTES, "both meta pages fail their checksums")
        : new BoltException(
            Page.HEADER_BYTES + 4, "the file has version %d of bbolt's format".formatted(version));
  }

  /// Fills a buffer from a position in the file on. Returns false if the file ends before.
  private static boolean read(FileChannel file, ByteBuffer into, long from) throws IOException {
    while (into.position() < into.capacity()) {
      // The JDK reads through a direct buffer of the same size, and keeps it.
      into.limit((int) Math.min(into.capacity(), (long) into.position() + Page.HEAD_BYTES));
      if (file.read(into, from + into.position()) < 0) {
        return false;
      }
    }
    into.flip();
    return true;
  }

  /// The size of the database in bytes. What follows in the file does not belong to it.
  public long bytes() {
    return meta.pages() * meta.pageSize();
  }

  /// The names of all buckets.
  public NavigableSet<String> buckets() {
    return Collections.unmodifiableNavigableSet(buckets.navigableKeySet());
  }

  /// The rows of a bucket in key order. There are none if the bucket does not exist.
  public BoltCursor rows(String name) throws IOException {
    Bucket bucket = buckets.get(name);
    if (bucket == null) {
      return new BoltCursor(this, null, false);
    }
    var value = ByteBuffer.wrap(bucket.value).order(ByteOrder.LITTLE_ENDIAN);
    long root = value.getLong(0);
    if (root != 0) {
      return new BoltCursor(this, page(root), false);
    }
    long offset = bucket.offset + BUCKET_HEADER_BYTES;
    var inline = value.position(BUCKET_HEADER_BYTES).slice().order(ByteOrder.LITTLE_ENDIAN);
    if (inline.limit() < Page.HEADER_BYTES) {
      throw new BoltException(offset, "the bucket " + name + " is cut off");
    }
    try {
      return new BoltCursor(this, new Page(inline, offset, inline.limit(), this), false);
    } catch (Page.Damage damage) {
      throw damage.report();
    }
  }

  long pageAt(Page page) {
    return page.offset() / meta.pageSize();
  }

  /// The number of pages that a page takes.
  int span(Page page) {
    return (int) Math.ceilDiv(page.size(), meta.pageSize());
  }

  /// Reads the beginning of a page.
  Page page(long id) throws IOException {
    if (id < 2 || id >= meta.pages()) {
      throw new BoltException(
          0, "page %s is not one of %d".formatted(Long.toUnsignedString(id), meta.pages()));
    }
    long offset = id * meta.pageSize();
    ByteBuffer first = read(offset, Math.min(meta.pageSize(), Page.HEAD_BYTES));
    if (first.getLong(0) != id) {
      throw new BoltException(
          offset,
          "page %d says that it is page %s".formatted(id, Long.toUnsignedString(first.getLong(0))));
    }
    long more = Integer.toUnsignedLong(first.getInt(12));
    long bytes = (more + 1) * meta.pageSize();
    if (id + more >= meta.pages()) {
      throw new BoltException(offset + 12, "page %d goes on after the end".formatted(id));
    }
    try {
      var head = more == 0 ? first : read(offset, Math.min(bytes, Page.HEAD_BYTES));
      return new Page(head, offset, bytes, this);
    } catch (Page.Damage damage) {
      throw damage.report();
    }
  }

  /// Reads a part of the file into a buffer of its own.
  ByteBuffer read(long offset, long bytes) throws IOException {
    if (bytes > MAX_VALUE_BYTES) {
      throw new BoltException(offset, "a value of %d bytes".formatted(bytes));
    }
    if (bytes > Runtime.getRuntime().maxMemory() / COPIES_OF_VALUE) {
      throw new IOException(
          "the value at byte %d of the backup has %d MiB: set SAMPO_JAVA_OPTS=-Xmx%dm"
              .formatted(offset, bytes >> 20, 2 * COPIES_OF_VALUE * (bytes >> 20)));
    }
    var page = ByteBuffer.allocate((int) bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (!read(channel, page, offset)) {
      throw new BoltException(channel.size(), "the file has become shorter");
    }
    return page;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
