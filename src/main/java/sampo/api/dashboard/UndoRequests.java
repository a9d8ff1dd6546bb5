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
import sampo.api.MemberServices;
import sampo.api.http.Request;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.history.Moment;
import sampo.history.wire.FindRevisionRequest;
import sampo.service.request.Caller;
import sampo.undo.Action;
import sampo.undo.Keyspace;
import sampo.undo.StoredKeys;
import sampo.undo.Tally;
import sampo.undo.Undo;

/// Restores keys to a time from the store's history, with the [Undo] of `sampo undo`. The member
/// keeps no state between the requests:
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

    /// The first [#SLICE_KEYS] of these keys at a revision. A user who may not read all of these
    /// keys is rejected here.
    Keys sliced(Keyspace keyspace, long revision) {
      var request = RangeRequest.newBuilder().setKey(from).setRangeEnd(end).setRevision(revision);
      var found = keyspace.range(request.setKeysOnly(true).setLimit(SLICE_KEYS).build());
      return found.getMore()
          ? new Keys(from, found.getKvsList().getLast().getKey().concat(KeyRange.ZERO_BYTE))
          : this;
    }
  }

  /// The `revision` that the field `to` names in the time zone `zone`, with its [RevisionFacts],
  /// and the `current` one.
  CompletionStage<JsonObject> moment(Request request, Caller caller) {
    var body = KeyValues.body(request);
    var keys = Keys.of(body);
    var moment = Moment.parse(KeyValues.text(body, "to").strip(), ZonedDateTime.now(zone(body)));
    return run(caller, keyspace -> find(keyspace, moment))
        .thenCompose(
            found ->
                store.read(
                    keys.from,
                    keys.end,
                    caller,
                    (view, json) -> {
                      json.addProperty("current", found.current);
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

  private record Revisions(long past, long current) {}

  private static Revisions find(UserKeyspace keyspace, Moment moment) {
    var request = FindRevisionRequest.newBuilder();
    switch (moment) {
      case Moment.At(var time) -> request.setTimeMillis(time.toEpochMilli());
      case Moment.Ago(var age) -> request.setAgeMillis(age.toMillis());
      case Moment.Revision _ -> {}
    }
    var found = keyspace.findRevision(request.build());
    if (!found.getProblem().isEmpty()) {
      throw new IllegalArgumentException(found.getProblem());
    }
    long past = moment instanceof Moment.Revision(long given) ? given : found.getRevision();
    long current = found.getHeader().getRevision();
    if (past > current) {
      throw new IllegalArgumentException(
          "revision %d is in the future: the newest is %d".formatted(past, current));
    }
    if (past < found.getOldestRevision()) {
      throw compacted(past);
    }
    return new Revisions(past, current);
  }

  private static Refusal compacted(long revision) {
    return new Refusal(
        HttpResponseStatus.GONE,
        "Revision %d is compacted. \"sampo undo\" can also read backups and the archive."
            .formatted(revision));
  }

  /// The count and the first keys of each [Action] in one slice, and the `next` key after it.
  CompletionStage<JsonObject> undo(Request request, Caller caller) {
    var body = KeyValues.body(request);
    var revisions = new Revisions(revision(body, "revision"), revision(body, "current"));
    return run(
        caller,
        keyspace -> {
          try {
            return undo(keyspace, revisions, body);
          } catch (EtcdException failed) {
            throw failed.error() == EtcdError.COMPACTED ? compacted(revisions.past) : failed;
          } catch (IOException notFromTheStore) {
            throw new UncheckedIOException(notFromTheStore);
          }
        });
  }

  private static JsonObject undo(Keyspace keyspace, Revisions revisions, JsonObject body)
      throws IOException {
    var rest = Keys.of(body);
    var slice = rest.sliced(keyspace, revisions.past).sliced(keyspace, revisions.current);
    var range = KeyRange.of(slice.from, slice.end);
    var options = new Undo.Options(flag(body, "revertChanged"), flag(body, "removeNewer"));
    var undo = new Undo(keyspace, range, options);
    var past = new StoredKeys(keyspace, range, revisions.past);
    var tally = new Tally();
    if (flag(body, "write")) {
      undo.apply(past, revisions.current, tally);
    } else {
      var _ = undo.plan(past, revisions.current, tally);
    }
    var json = new JsonObject();
    json.add("actions", json(tally));
    json.addProperty("next", slice.equals(rest) ? null : Bytes64.of(slice.end));
    return json;
  }

  private static JsonObject json(Tally tally) {
    var actions = new JsonObject();
    for (Action action : Action.values()) {
      var keys = new JsonArray();
      tally.keys(action).forEach(key -> keys.add(Bytes64.of(key)));
      var json = new JsonObject();
      json.addProperty("count", tally.count(action));
      json.add("keys", keys);
      actions.add(action.name(), json);
    }
    return actions;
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
