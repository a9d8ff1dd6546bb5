package sampo.state.mvcc.read;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.etcd.Omitted;
import sampo.etcd.etcdserverpb.RangeResponse;

/// The read of a range, or of all ranges of a transaction, on one state of the store. Each step
/// continues until its [Effort] is spent, and returns whether it is complete.
///
/// 1. [#measure] uses only the index. Afterwards the memory of the other steps is known.
/// 2. [#sort] orders the ranges that are not in key order.
/// 3. Either [#collect] builds the whole response, or a transport sends the [#outline] with the
///    [#omitted] key-values in chunks.
///
/// Used by one thread at a time, except for [#close].
///
/// @param <R> the response
public final class StoreRead<R> implements AutoCloseable {

  private final List<RangeSelection> ranges;
  private final Function<List<RangeResponse>, R> respond;
  private final Runnable close;
  private final List<RangeResponse> collected;
  private RangeResponse.@Nullable Builder collecting;

  /// @param ranges all ranges of the response, in the order in which it has them
  /// @param respond builds the response from those of the ranges
  /// @param close releases the rows; it may be called more than once
  public StoreRead(
      List<RangeSelection> ranges, Function<List<RangeResponse>, R> respond, Runnable close) {
    this.ranges = ranges;
    this.respond = respond;
    this.close = close;
    this.collected = new ArrayList<>(ranges.size());
  }

  /// The whole response, if it needs no more than a number of keys and bytes; otherwise null, and
  /// the steps can continue.
  public @Nullable R small(int maxKeys, long maxBytes) {
    // One key more than the limit of a range tells whether it has more.
    return measure(Effort.ofKeys(maxKeys + 1L)) && readBytes() <= maxBytes ? whole() : null;
  }

  /// Runs all remaining steps at once.
  public R whole() {
    var effort = Effort.unlimited();
    var _ = measure(effort) && sort(effort) && collect(effort);
    return collected();
  }

  public boolean measure(Effort effort) {
    for (var range : ranges) {
      if (!range.measure(effort)) {
        return false;
      }
    }
    return true;
  }

  /// An upper bound of the bytes that the remaining steps read.
  public long readBytes() {
    long bytes = 0;
    for (var range : ranges) {
      bytes += range.readBytes();
    }
    return bytes;
  }

  /// An upper bound of the bytes of the key-values in the response.
  public long returnedBytes() {
    return ranges.stream().mapToLong(RangeSelection::returnedBytes).sum();
  }

  /// The size of the largest row that is read.
  public int largestRow() {
    return ranges.stream().mapToInt(RangeSelection::largestRow).max().orElse(0);
  }

  /// The most memory that [#sort] holds until the key-values are read.
  public long sortMemory() {
    return ranges.stream().mapToLong(RangeSelection::sortMemory).sum();
  }

  /// The most memory that [#collect] needs besides.
  public long responseMemory() {
    return ranges.stream().mapToLong(RangeSelection::responseMemory).sum();
  }

  public boolean sort(Effort effort) {
    for (var range : ranges) {
      if (!range.sort(effort)) {
        return false;
      }
    }
    return true;
  }

  public boolean collect(Effort effort) {
    while (collected.size() < ranges.size()) {
      if (effort.isSpent()) {
        return false;
      }
      var range = ranges.get(collected.size());
      var response = collecting == null ? range.outline() : collecting;
      var next = range.next();
      if (next == null) {
        collected.add(response.build());
        collecting = null;
      } else {
        effort.readRow(next.getValue().size());
        collecting = response.addKvs(next);
      }
    }
    return true;
  }

  /// The response that [#collect] has completed.
  public R collected() {
    return respond.apply(collected);
  }

  /// The response with a mark ([Omitted]) instead of the key-values of each range that has any.
  public R outline() {
    return respond.apply(ranges.stream().map(StoreRead::marked).toList());
  }

  private static RangeResponse marked(RangeSelection range) {
    var outline = range.outline();
    return (range.size() == 0 ? outline : outline.addKvs(Omitted.mark(range.size()))).build();
  }

  /// The key-values for the marks of the [#outline], in order.
  public List<KeyValueSource> omitted() {
    return List.copyOf(ranges.stream().filter(range -> range.size() > 0).toList());
  }

  /// Lets compactions delete the rows. Thread-safe.
  @Override
  public void close() {
    close.run();
  }
}
