package sampo.client.recipes;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import sampo.etcd.KeyRange;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.mvccpb.KeyValue;

/// The keys of a recipe, and the rule by which a key has its turn. All recipes on one name share
/// the queue `NAME/`, in the order of create revisions:
///
/// | recipe | key | has its turn when the older keys are |
/// |---|---|---|
/// | lock, election | `NAME/LEASE` | gone, as in etcd |
/// | write lock | `NAME/write/LEASE` | gone |
/// | read lock | `NAME/read/LEASE` | all readers |
/// | semaphore | `NAME/write/N-places/LEASE` | fewer than N, and all of this semaphore |
///
/// Older keys only ever disappear, so a turn never ends automatically. Readers of 0.2.0 wait only
/// for the keys below `NAME/write/`; all keys that etcd's clients need not find are there.
///
/// @param name the name that the application has given
/// @param kind the text between `NAME` and `/LEASE` that all keys of this recipe begin with
/// @param places the number of keys of this kind that can have their turn at the same time
/// @param call distinguishes the keys of one session; 0 if the session has only one
/// @param countsPlainKeys whether a key `NAME/LEASE`, as a semaphore of 0.2.0 has it, takes one
///   place
public record LockQueue(String name, String kind, int places, long call, boolean countsPlainKeys) {

  private static final String WRITE = "/write";
  private static final int PAGE = 500;

  /// The end of the key of a recipe, after its name. Shared recipes ignore other keys below their
  /// name, such as those of the name `NAME/7`.
  private static final Pattern RECIPE =
      Pattern.compile("/(-?\\p{XDigit}+|(read|write)/.*)", Pattern.DOTALL);

  private static final Pattern PLAIN = Pattern.compile("/-?\\p{XDigit}+");

  /// The outcome of a search for older keys.
  public sealed interface Found {}

  /// No older key is in the way.
  ///
  /// @param seen the revision at which that was so and the own key existed; 0 if the search has not
  ///   seen both in one response
  public record Free(long seen) implements Found {}

  /// The reason why a key does not have its turn.
  ///
  /// @param key an older key
  /// @param deletion a watch for the next deletion that can matter
  public record Obstacle(ByteString key, WatchCreateRequest deletion) implements Found {}

  public LockQueue {
    Objects.requireNonNull(name, "name");
  }

  /// A lock or an election.
  public static LockQueue exclusive(String name) {
    return new LockQueue(name, "", 1, 0, false);
  }

  /// @throws IllegalArgumentException if there are no places
  public static LockQueue semaphore(String name, int places, boolean countsPlainKeys) {
    if (places < 1) {
      throw new IllegalArgumentException("a semaphore has at least one place, not " + places);
    }
    return places == 1
        ? exclusive(name)
        : new LockQueue(name, WRITE + "/" + places + "-places", places, 0, countsPlainKeys);
  }

  public static LockQueue reader(String name) {
    return new LockQueue(name, "/read", Integer.MAX_VALUE, 0, false);
  }

  public static LockQueue writer(String name) {
    return new LockQueue(name, WRITE, 1, 0, false);
  }

  /// This recipe with a key that no other call of the session has: `.../call-N/LEASE`.
  public LockQueue forCall(long number) {
    return new LockQueue(name, kind.isEmpty() ? WRITE : kind, places, number, countsPlainKeys);
  }

  /// The key without `/LEASE`.
  public ByteString directory() {
    return ByteString.copyFromUtf8(name + kind + (call == 0 ? "" : "/call-" + call));
  }

  /// Whether a key of this recipe cannot have its turn before an older key of `other` has had its
  /// own. Readers have their turns together.
  public boolean follows(LockQueue other) {
    return places != Integer.MAX_VALUE && kind.equals(other.kind);
  }

  /// As [LockRecipe#enter]; the first key that it reads is that of all recipes on the name. For a
  /// new key of an exclusive recipe, a third response has the key before it, which saves a
  /// [#search].
  public TxnRequest enter(long lease, ByteString value) {
    var oldest = LockRecipe.first(utf8(name)).toBuilder().setKeysOnly(true);
    var first = RequestOp.newBuilder().setRequestRange(oldest);
    var enter =
        LockRecipe.enter(directory(), lease, value).toBuilder()
            .setSuccess(1, first)
            .setFailure(1, first);
    if (places == 1) {
      var youngest = oldest.setSortOrder(RangeRequest.SortOrder.DESCEND).setLimit(2);
      enter.addSuccess(RequestOp.newBuilder().setRequestRange(youngest));
    }
    return enter.build();
  }

  /// As [#enter], but it writes only if the queue is empty. Otherwise its responses are the same as
  /// for a key that exists, except that the first one may be empty.
  public TxnRequest enterIfEmpty(long lease, ByteString value) {
    var enter = enter(lease, value).toBuilder();
    var prefix = LockRecipe.prefixOf(utf8(name));
    enter.getCompareBuilder(0).setKey(prefix).setRangeEnd(KeyRange.endOfPrefix(prefix));
    return enter.build();
  }

  /// The key that a new one must wait for, if the response to [#enter] names it.
  public Optional<Obstacle> obstacleIn(TxnResponse entered) {
    if (entered.getResponsesCount() < 3) {
      return Optional.empty();
    }
    long created = entered.getHeader().getRevision();
    return entered.getResponses(2).getResponseRange().getKvsList().stream()
        .filter(older -> older.getCreateRevision() < created)
        .findFirst()
        .map(older -> obstacle(older.getKey(), older.getKey(), ByteString.EMPTY, created));
  }

  /// @param seen the revision at which the key existed
  private static Obstacle obstacle(ByteString key, ByteString from, ByteString to, long seen) {
    var deletion =
        WatchCreateRequest.newBuilder()
            .setKey(from)
            .setRangeEnd(to)
            .setStartRevision(seen + 1)
            .addFilters(WatchCreateRequest.FilterType.NOPUT);
    return new Obstacle(key, deletion.build());
  }

  /// Finds out whether a key has its turn. The first page has the key itself, which saves a request
  /// at each handover.
  public CompletionStage<Found> search(
      ByteString own, long revision, Function<RangeRequest, CompletionStage<RangeResponse>> read) {
    return new Search(own, revision, read).before(revision + 1);
  }

  /// Finds out whether a key that is created now would have to wait.
  public CompletionStage<Found> searchForNewKey(
      Function<RangeRequest, CompletionStage<RangeResponse>> read) {
    return search(ByteString.EMPTY, Long.MAX_VALUE - 1, read);
  }

  /// A watch for the deletion of one key.
  ///
  /// @param seen the revision at which the key existed
  public static WatchCreateRequest deletionOf(ByteString key, long seen) {
    return obstacle(key, key, ByteString.EMPTY, seen).deletion();
  }

  /// Reads the older keys in pages, the youngest first, until the outcome is certain.
  private final class Search {
    private final Function<RangeRequest, CompletionStage<RangeResponse>> read;
    private final ByteString own;
    private final long created;
    private final ByteString ownKind = utf8(name + kind + "/");
    private final List<ByteString> sharers = new ArrayList<>();

    /// The revision of the first page. A watch from there misses the deletion of no key.
    private long begun;

    Search(
        ByteString own, long created, Function<RangeRequest, CompletionStage<RangeResponse>> read) {
      this.own = own;
      this.created = created;
      this.read = read;
    }

    CompletionStage<Found> before(long revision) {
      var page = LockRecipe.predecessor(utf8(name), revision).toBuilder().setKeysOnly(true);
      return read.apply(page.setLimit(places == 1 ? 2 : PAGE).build()).thenCompose(this::examine);
    }

    private CompletionStage<Found> examine(RangeResponse page) {
      begun = begun == 0 ? page.getHeader().getRevision() : begun;
      long seen = 0;
      for (KeyValue older : page.getKvsList()) {
        var key = older.getKey();
        if (older.getCreateRevision() == created) {
          seen = key.equals(own) ? page.getHeader().getRevision() : seen;
        } else if (places > 1
            && (key.startsWith(ownKind) || (countsPlainKeys && endsAs(PLAIN, key)))) {
          sharers.add(key);
          if (sharers.size() == places) {
            var shared = countsPlainKeys ? utf8(name + "/") : ownKind;
            return found(sharers.get(0), shared, KeyRange.endOfPrefix(shared));
          }
        } else if (places == 1 || endsAs(RECIPE, key)) {
          return found(key, key, ByteString.EMPTY);
        }
      }
      // A key of a recipe is the only one of its revision, so the next page skips none.
      return page.getMore()
          ? before(page.getKvs(page.getKvsCount() - 1).getCreateRevision())
          : CompletableFuture.completedStage(new Free(seen));
    }

    private boolean endsAs(Pattern end, ByteString key) {
      return end.matcher(key.substring(utf8(name).size()).toStringUtf8()).matches();
    }

    private CompletionStage<Found> found(ByteString key, ByteString from, ByteString to) {
      return CompletableFuture.completedStage(obstacle(key, from, to, begun));
    }
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
