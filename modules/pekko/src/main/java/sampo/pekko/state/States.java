package sampo.pekko.state;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.state.scaladsl.GetObjectResult;
import org.jspecify.annotations.Nullable;
import sampo.client.SampoClient;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.Compare.CompareResult;
import sampo.etcd.etcdserverpb.Compare.CompareTarget;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.pekko.plugin.Payload;
import sampo.pekko.plugin.Plugin;
import sampo.pekko.plugin.RetriedRequests;
import scala.Option;
import scala.Some;

/// Reads and writes the states of entities. Each revision of an entity is written at most once:
///
/// 1. A transaction puts revision `n` only if the key has revision `n - 1`, or does not exist for
///    `n = 1`. Otherwise it reads the key.
/// 2. If the outcome is unknown, the same transaction is sent again. At most one attempt passes the
///    comparison, and the others find its write id in the key.
/// 3. A deletion puts a tombstone in the same way. The revisions continue after it, so a stale
///    incarnation never finds its old revision again.
///
/// The members check the revision, and this class remembers nothing about an entity.
final class States {

  private final SampoClient client;
  private final RetriedRequests requests;
  private final StateCodec codec;
  private final Function<String, RuntimeException> rejectedDeletion;

  /// @param rejectedDeletion creates the failure of a deletion with a wrong revision
  States(
      SampoClient client,
      RetriedRequests requests,
      StateCodec codec,
      Function<String, RuntimeException> rejectedDeletion) {
    this.client = client;
    this.requests = requests;
    this.codec = codec;
    this.rejectedDeletion = rejectedDeletion;
  }

  CompletionStage<GetObjectResult<Object>> get(String id) {
    return read(id).thenApply(found -> result(id, found));
  }

  private GetObjectResult<Object> result(String id, Optional<StoredState> found) {
    var payload = found.map(StoredState::payload).orElse(null);
    Option<Object> state =
        payload == null ? Option.empty() : new Some<>(codec.deserialize(id, payload));
    return new GetObjectResult<>(state, revisionOf(found));
  }

  /// Serializes a state immediately, because the caller may change it afterwards.
  ///
  /// @return starts the write
  Supplier<CompletionStage<Done>> prepareUpsert(
      String id, long revision, @Nullable Object state, String tag) {
    var next = next(id, revision, Plugin.wellFormed("tag", tag), codec.serialize(state));
    return () -> write(id, next);
  }

  /// The tombstone keeps the tag, so that the queries that have seen the state see its deletion.
  ///
  /// @param revision 0 removes the key, whatever its revision is. That is not retried, because a
  ///   second attempt could remove a new state.
  CompletionStage<Done> delete(String id, long revision) {
    if (revision == 0) {
      return client.delete(codec.key(id)).thenApply(deleted -> Done.done());
    }
    return read(id)
        .thenCompose(found -> {
          var tombstone = next(id, revision, found.map(StoredState::tag).orElse(""), null);
          if (revisionOf(found) != revision - 1) {
            throw conflict(id, tombstone, found);
          }
          return write(id, tombstone);
        });
  }

  private StoredState next(String id, long revision, String tag, @Nullable Payload payload) {
    if (revision < 1) {
      throw new IllegalArgumentException(
          "cannot write revision %d of %s: revisions begin with 1".formatted(revision, id));
    }
    var write = UUID.randomUUID().toString();
    return new StoredState(revision, write, requests.time().millis(), tag, payload);
  }

  private CompletionStage<Optional<StoredState>> read(String id) {
    var key = codec.key(id);
    return requests.send(() -> client.get(key)).thenApply(States::stored);
  }

  private CompletionStage<Done> write(String id, StoredState next) {
    var key = codec.key(id);
    var put = PutRequest.newBuilder().setKey(key).setValue(next.encode());
    var get = RangeRequest.newBuilder().setKey(key);
    var txn =
        TxnRequest.newBuilder()
            .addAllCompare(hasRevision(key, next.revision() - 1))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addFailure(RequestOp.newBuilder().setRequestRange(get))
            .build();
    return requests.send(() -> client.txn(txn)).thenApply(response -> outcome(id, next, response));
  }

  /// A comparison of the value of a missing key is false.
  private static List<Compare> hasRevision(ByteString key, long revision) {
    var compare = Compare.newBuilder().setKey(key);
    if (revision == 0) {
      return List.of(compare.setTarget(CompareTarget.VERSION).setVersion(0).build());
    }
    compare.setTarget(CompareTarget.VALUE);
    return List.of(
        compare.setResult(CompareResult.GREATER).setValue(StoredState.lowerBound(revision)).build(),
        compare
            .setResult(CompareResult.LESS)
            .setValue(StoredState.lowerBound(revision + 1))
            .build());
  }

  private Done outcome(String id, StoredState next, TxnResponse response) {
    if (!response.getSucceeded()) {
      var found = stored(response.getResponses(0).getResponseRange());
      if (found.filter(state -> state.write().equals(next.write())).isEmpty()) {
        throw conflict(id, next, found);
      }
    }
    return Done.done();
  }

  private RuntimeException conflict(String id, StoredState next, Optional<StoredState> found) {
    var message =
        ("cannot write revision %d of %s, because the stored revision is %d and not %d. Another"
                + " incarnation of the entity may be running; read the state again")
            .formatted(next.revision(), id, revisionOf(found), next.revision() - 1);
    return next.payload() == null
        ? rejectedDeletion.apply(message)
        : new IllegalStateException(message);
  }

  private static Optional<StoredState> stored(RangeResponse response) {
    return response.getKvsList().stream().findFirst().map(StoredState::decode);
  }

  private static long revisionOf(Optional<StoredState> found) {
    return found.map(StoredState::revision).orElse(0L);
  }
}
