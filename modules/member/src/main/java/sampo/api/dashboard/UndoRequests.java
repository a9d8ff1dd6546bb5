package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.api.MemberServices;
import sampo.api.http.Request;
import sampo.backup.past.Past;
import sampo.backup.past.PastSearch;
import sampo.backup.past.StoreHistory;
import sampo.backup.undo.Action;
import sampo.backup.undo.Keyspace;
import sampo.backup.undo.Revisions;
import sampo.backup.undo.StoredKeys;
import sampo.backup.undo.Tally;
import sampo.backup.undo.Undo;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.service.request.Caller;

/// Restores keys to a time or takes back revisions, from the store's history, with the [PastSearch]
/// and the [Undo] of `sampo undo`. The member keeps no state between the requests:
///
/// 1. [#moment] turns the user's text into the past revision, and fixes the current one.
/// 2. [#undo] compares both revisions in one slice of the keys, and says where the next slice
///    begins. The page adds up the slices for its preview.
/// 3. After the confirmation the page sends the same requests with `write`. So only keys of the
///    preview are written, and none that has changed since.
///
/// Slices bound the duration of a request, show progress, and end the undo when its tab is closed.
final class UndoRequests {

  /// The keys of a slice, at each of both revisions.
  static final int SLICE_KEYS = 5000;

  /// Writing is slower than comparing, and the page shows its progress after each slice.
  static final int WRITTEN_SLICE_KEYS = 500;

  /// Each request holds a few MiB.
  private static final int MAX_RUNNING = 4;

  private final MemberServices services;
  private final StoreReads store;
  private final BooleanSupplier isEditable;
  private final Semaphore running = new Semaphore(MAX_RUNNING);

  UndoRequests(MemberServices services, StoreReads store, BooleanSupplier isEditable) {
    this.services = services;
    this.store = store;
    this.isEditable = isEditable;
  }

  /// The keys of an undo.
  ///
  /// @param end as `range_end` of etcd's API
  private record Keys(ByteString from, ByteString end) {

    static Keys of(JsonObject body) {
      var key = Bytes64.parse(KeyValues.text(body, "key"));
      if (!flag(body, "prefix")) {
        return new Keys(key, ByteString.EMPTY);
      }
      var first = key.isEmpty() ? KeyRange.ZERO_BYTE : key;
      var next = body.has("next") ? Bytes64.parse(KeyValues.text(body, "next")) : first;
      return new Keys(KeyRange.isLess(next, first) ? first : next, KeyRange.endOfPrefix(key));
    }

    /// The first `limit` of these keys at a revision. A user who may not read all of these keys is
    /// rejected here.
    Keys sliced(Keyspace keyspace, long revision, int limit) {
      var request = RangeRequest.newBuilder().setKey(from).setRangeEnd(end).setRevision(revision);
      var found = keyspace.range(request.setKeysOnly(true).setLimit(limit).build());
      return found.getMore()
          ? new Keys(from, found.getKvsList().getLast().getKey().concat(KeyRange.ZERO_BYTE))
          : this;
    }
  }

  /// The `revision` that the field `to` names in the time zone `zone`, with its [RevisionFacts],
  /// and the `current` one. With the field `only`, `to` has the [Revisions] to take back.
  CompletionStage<JsonObject> moment(Request request, Caller caller) {
    var body = KeyValues.body(request);
    var keys = Keys.of(body);
    Revisions only = only(body);
    Moment moment =
        only == null
            ? Moment.parse(KeyValues.text(body, "to"), ZonedDateTime.now(zone(body)))
            : new Moment.Revision(only.before());
    return run(caller, keyspace -> find(keyspace, KeyRange.of(keys.from, keys.end), moment, only))
        .thenCompose(found ->
            store.read(
                keys.from,
                keys.end,
                caller,
                (view, json) -> {
                  json.addProperty("current", found.current);
                  json.addProperty("warning", found.warning);
                  var _ = store.facts(caller).add(view, found.past, json);
                  return 1;
                }));
  }

  private static ZoneId zone(JsonObject body) {
    try {
      return ZoneId.of(KeyValues.text(body, "zone"));
    } catch (DateTimeException unknown) {
      throw new IllegalArgumentException("this member does not know the time zone", unknown);
    }
  }

  private static @Nullable Revisions only(JsonObject body) {
    return flag(body, "only") ? Revisions.parse(KeyValues.text(body, "to")) : null;
  }

  private record Found(long past, long current, String warning) {}

  private static Found find(
      UserKeyspace keyspace, KeyRange range, Moment moment, @Nullable Revisions only) {
    var history = new StoreHistory(keyspace, range);
    long current = history.header().getRevision();
    try (Past past = PastSearch.inStore(history).find(range, moment)) {
      if (only != null && only.last() > current) {
        throw HistoryException.futureRevision(only.last(), current);
      }
      return new Found(
          past.revision(), Math.max(current, past.revision()), String.join(" ", past.warnings()));
    } catch (HistoryException lacking) {
      throw lacking.isTooOld()
          ? gone(String.valueOf(lacking.getMessage()))
          : new IllegalArgumentException(lacking.getMessage(), lacking);
    } catch (IOException notFromTheStore) {
      throw new UncheckedIOException(notFromTheStore);
    }
  }

  private static Refusal gone(String why) {
    return new Refusal(
        HttpResponseStatus.GONE, why + ". \"sampo undo\" can also read backups and the archive.");
  }

  /// The count and the first keys of each [Action] in one slice, and the `next` key after it.
  CompletionStage<JsonObject> undo(Request request, Caller caller) {
    var body = KeyValues.body(request);
    long past = revision(body, "revision");
    long current = revision(body, "current");
    return run(
        caller,
        keyspace -> {
          try {
            return undo(keyspace, past, current, body);
          } catch (EtcdException failed) {
            throw failed.error() == EtcdError.COMPACTED
                ? gone("Revision " + past + " is compacted")
                : failed;
          } catch (IOException notFromTheStore) {
            throw new UncheckedIOException(notFromTheStore);
          }
        });
  }

  private JsonObject undo(Keyspace keyspace, long past, long current, JsonObject body)
      throws IOException {
    var rest = Keys.of(body);
    int limit = flag(body, "write") ? WRITTEN_SLICE_KEYS : SLICE_KEYS;
    var slice = rest.sliced(keyspace, past, limit).sliced(keyspace, current, limit);
    var range = KeyRange.of(slice.from, slice.end);
    var options =
        new Undo.Options(
            flag(body, "revertChanged"), flag(body, "removeNewer"), flag(body, "includeLocks"));
    Revisions only = only(body);
    var undo =
        new Undo(
            keyspace,
            range,
            options,
            only == null ? null : key -> store.writes(key, only, current));
    var tally = new Tally();
    if (flag(body, "write")) {
      undo.apply(new StoredKeys(keyspace, range, past), current, tally);
    } else {
      var _ = undo.plan(new StoredKeys(keyspace, range, past), current, tally);
    }
    var actions = new JsonObject();
    for (Action action : Action.values()) {
      actions.add(action.name(), json(tally.plain(action)));
      actions.add(action.name() + "_LEASED", json(tally.leased(action)));
    }
    var json = new JsonObject();
    json.add("actions", actions);
    json.addProperty("next", slice.equals(rest) ? null : Bytes64.of(slice.end));
    return json;
  }

  private static JsonObject json(Tally.Group group) {
    var samples = new JsonArray();
    for (var each : group.first()) {
      var sample = new JsonObject();
      sample.addProperty("key", Bytes64.of(each.key()));
      addValue(sample, "past", each.past());
      addValue(sample, "current", each.current());
      samples.add(sample);
    }
    var json = new JsonObject();
    json.addProperty("count", group.count());
    json.add("keys", samples);
    return json;
  }

  private static void addValue(JsonObject sample, String name, Tally.@Nullable Excerpt value) {
    if (value != null) {
      var json = new JsonObject();
      json.addProperty("start", Bytes64.of(value.start()));
      json.addProperty("size", value.size());
      sample.add(name, json);
    }
  }

  private static boolean flag(JsonObject body, String name) {
    return body.has(name) && KeyValues.text(body, name).equals("true");
  }

  /// Rejects 0, which would mean the revision at the time of each request.
  private static long revision(JsonObject body, String name) {
    long revision = Long.parseLong(KeyValues.text(body, name));
    if (revision < 1) {
      throw new IllegalArgumentException("the field " + name + " must be a revision");
    }
    return revision;
  }

  private <R> CompletableFuture<R> run(Caller caller, Function<UserKeyspace, R> work) {
    var keyspace = new UserKeyspace(services, caller, isEditable.getAsBoolean());
    if (!running.tryAcquire()) {
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
    return CompletableFuture.supplyAsync(() -> work.apply(keyspace), Thread::startVirtualThread)
        .whenCompleteAsync((_, _) -> running.release(), caller.thread());
  }
}
