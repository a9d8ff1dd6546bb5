package sampo.pekko.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.stream.javadsl.Source;
import sampo.client.SampoClient;
import sampo.config.InvalidSettings;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.pekko.ClientSystem;
import sampo.remoting.SchedulerTime;

/// The means of one plugin of Pekko Persistence, on the client of [ClientSystem].
///
/// @param prefix of all keys of the plugin
public record Plugin(
    SampoClient client, RetriedRequests requests, ByteString prefix, Serialization serialization) {

  private static final int IDS_PER_PAGE = 1000;

  /// @param settings those at `path`, which is the id of the plugin
  /// @throws InvalidSettings if the prefix is empty
  public static Plugin of(ActorSystem system, Config settings, String path) {
    var prefix = ByteString.copyFromUtf8(settings.getString("prefix"));
    if (prefix.isEmpty()) {
      throw new InvalidSettings(
          path + ".prefix is empty: set one that no other key has, such as \"shop/carts/\"");
    }
    var requests =
        new RetriedRequests(
            SchedulerTime.of(system), system.dispatcher(), settings.getDuration("retry-for"));
    var client = ClientSystem.get(system).client();
    return new Plugin(client, requests, prefix, SerializationExtension.get(system));
  }

  /// UTF-8 encodes an unpaired surrogate as `?`, which would give two entities the same key.
  public static String wellFormed(String name, String text) {
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          "the %s '%s' is not valid Unicode: it has an unpaired surrogate".formatted(name, text));
    }
    return text;
  }

  /// Reads one key, with retries.
  public CompletionStage<Optional<KeyValue>> get(ByteString key) {
    return requests
        .send(() -> client.get(key))
        .thenApply(found -> found.getKvsList().stream().findFirst());
  }

  /// Runs a transaction, with retries.
  ///
  /// @param txn has the same effect if it runs twice, also much later
  public CompletionStage<TxnResponse> txn(TxnRequest txn) {
    return requests.send(() -> client.txn(txn));
  }

  /// A page of the keys with a prefix, as Pekko's queries of persistence ids need it.
  public Source<ByteString, NotUsed> keys(
      ByteString below, Optional<ByteString> after, long limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("the limit must be greater than 0, but is " + limit);
    }
    var first = after.map(key -> key.concat(KeyRange.ZERO_BYTE)).orElse(below);
    return keys(first, KeyRange.endOfPrefix(below), Math.min(limit, IDS_PER_PAGE)).take(limit);
  }

  /// The keys of a range in their order. Each page is read at the latest revision.
  public Source<ByteString, NotUsed> keys(ByteString first, ByteString end, long perPage) {
    var range = RangeRequest.newBuilder().setKey(first).setRangeEnd(end).setLimit(perPage);
    return Source.unfoldAsync(Optional.of(range.setKeysOnly(true).build()), this::page)
        .mapConcat(pairs -> pairs)
        .map(KeyValue::getKey);
  }

  /// @param request empty after the last page
  private CompletionStage<Optional<Pair<Optional<RangeRequest>, List<KeyValue>>>> page(
      Optional<RangeRequest> request) {
    if (request.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return requests
        .send(() -> client.get(request.get()))
        .thenApply(page -> {
          var pairs = page.getKvsList();
          var next = request.filter(rest -> page.getMore()).map(rest -> after(rest, pairs));
          return Optional.of(Pair.create(next, pairs));
        });
  }

  private static RangeRequest after(RangeRequest request, List<KeyValue> page) {
    var last = page.get(page.size() - 1).getKey();
    return request.toBuilder().setKey(last.concat(KeyRange.ZERO_BYTE)).build();
  }
}
