package sampo.service.space;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fairness.Flow;
import sampo.monitoring.insight.KeyPrefix;
import sampo.monitoring.insight.LimitedPrefix;
import sampo.raft.proposal.wire.ProposalOrBuilder;
import sampo.state.mvcc.View;
import sampo.state.mvcc.read.Resource;
import sampo.util.time.Time;

/// The prefixes that get no new keys: those at their `--prefix-quota`, and those of [Runaways] that
/// have grown ([GrownPrefixes]). History does not count, so a deletion makes room at once. The keys
/// of the [ReservedRoom] are limited only by a quota inside their own prefix. Thread-safe.
final class PrefixLimits {

  /// The level from which keys are sampled, so that there is a sample from before the reserve.
  private static final double SAMPLED = 0.7;

  private static final int SAMPLE_KEYS = 1000;

  /// The change of the level after which a sample is outdated.
  private static final double RESAMPLE = 0.002;

  /// The change of the level after which prefixes are measured again. A runaway is compared with
  /// the last but one measurement, so that the growth of others before it does not count.
  private static final double REMEASURE = 0.015;

  /// For so long after a rejection, a prefix is reported however far it is from its quota.
  private static final Duration RECENT = Duration.ofMinutes(1);

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.quota");

  private final Space space;
  private final ReservedRoom reserved;
  private final Time time;
  private final Map<ByteString, Long> quotas;
  private final List<Reserve> reserves;
  private final Map<ByteString, Writer> writers = new HashMap<>();

  /// The runaways that the log has named.
  private List<ByteString> logged = List.of();

  /// The client with the majority of a prefix's recent rejections (Boyer and Moore's vote).
  ///
  /// @param lastNanos the time of the last rejection of any client
  private record Writer(Flow flow, int lead, long lastNanos) {

    private static final int MAX_LEAD = 100;

    Writer and(Writer next) {
      if (flow.equals(next.flow)) {
        return new Writer(flow, Math.min(MAX_LEAD, lead + 1), next.lastNanos);
      }
      return lead > 1 ? new Writer(flow, lead - 1, next.lastNanos) : next;
    }
  }

  PrefixLimits(
      ReservedRoom reserved, boolean findsRunaways, Map<ByteString, Long> quotas, Time time) {
    this.space = reserved.space();
    this.reserved = reserved;
    this.time = time;
    this.quotas = quotas;
    this.reserves =
        findsRunaways ? Stream.of(Resource.values()).map(Reserve::new).toList() : List.of();
  }

  /// The samples of one limit.
  private final class Reserve {
    private final Resource resource;
    private Runaways.@Nullable Sample before;
    private double sampledAt;
    private Map<ByteString, Long> older = Map.of();
    private Map<ByteString, Long> newer = Map.of();
    private double measuredAt;
    private final Map<ByteString, GrownPrefixes> found = new LinkedHashMap<>();

    Reserve(Resource resource) {
      this.resource = resource;
    }

    void update(View view) {
      double fill = space.fill(view, resource).current();
      if (fill < SAMPLED) {
        before = null;
        found.clear();
      } else if (before == null || Math.abs(fill - sampledAt) >= RESAMPLE) {
        sampledAt = fill;
        var keys = view.current().sample(resource, SAMPLE_KEYS, Runaways.KEY_BYTES);
        double step = space.fraction(resource, view.current().bytes(resource)) / SAMPLE_KEYS;
        var now = new Runaways.Sample(keys, step, fill);
        if (before == null || Math.abs(fill - measuredAt) >= REMEASURE) {
          measuredAt = fill;
          var sizes = measure(keys, view);
          older = before == null ? sizes : newer;
          newer = sizes;
        }
        if (before == null || fill < Math.max(Runaways.RESERVE, before.fill())) {
          before = now;
        }
        var runaways = new Runaways(before, now, Set.copyOf(found.keySet()));
        var roots = runaways.find();
        found.keySet().retainAll(roots);
        Set<ByteString> withGrownKeys = roots.isEmpty() ? Set.of() : runaways.withGrownKeys();
        for (var root : roots) {
          found
              .computeIfAbsent(root, _ -> new GrownPrefixes(root, older))
              .review(withGrownKeys, sizes(view));
        }
      }
    }

    private Map<ByteString, Long> measure(List<ByteString> keys, View view) {
      var sizes = new LinkedHashMap<ByteString, Long>();
      var below = sizes(view).below();
      for (var key : keys) {
        Runaways.prefixesOf(key)
            .forEach(prefix -> sizes.computeIfAbsent(prefix, below::applyAsLong));
      }
      return sizes;
    }

    /// The index has no sums of its memory by prefix, so its keys count alike.
    GrownPrefixes.Sizes sizes(View view) {
      var keys = view.current();
      return switch (resource) {
        case QUOTA -> new GrownPrefixes.Sizes(keys::bytesBelow, space.fraction(resource, 1));
        case INDEX ->
            new GrownPrefixes.Sizes(
                keys::countBelow,
                space.fraction(resource, keys.bytes(resource)) / Math.max(1, view.keys()));
      };
    }
  }

  /// The runaways now. None if they have all keys, because then there is nobody to protect.
  synchronized List<ByteString> runaways(View view) {
    var named = named(view);
    return haveAllKeys(named, view) ? List.of() : named;
  }

  private List<ByteString> named(View view) {
    var all = new ArrayList<ByteString>();
    for (var reserve : reserves) {
      reserve.update(view);
      reserve.found.values().forEach(grown -> all.addAll(grown.names()));
    }
    writers.keySet().removeIf(prefix -> !all.contains(prefix) && !quotas.containsKey(prefix));
    return all.isEmpty()
        ? List.of()
        : all.stream().distinct().filter(prefix -> !hasParent(prefix, all)).toList();
  }

  private static boolean haveAllKeys(List<ByteString> prefixes, View view) {
    return !prefixes.isEmpty()
        && prefixes.stream().mapToLong(view.current()::countBelow).sum() >= view.keys();
  }

  /// The runaway because of which a request is rejected; null if there is none.
  private synchronized @Nullable ByteString runawayOf(ProposalOrBuilder request, View view) {
    var named = named(view);
    if (reserves.stream().allMatch(reserve -> reserve.found.isEmpty())
        || haveAllKeys(named, view)) {
      return null;
    }
    var rejected = new ArrayList<ByteString>();
    if (new NewKeys(ByteString.EMPTY, key -> rejects(key, view) && rejected.add(key), view)
            .of(request)
        == 0) {
      return null;
    }
    var key = rejected.getFirst();
    return named.stream().filter(key::startsWith).findFirst().orElseGet(() -> KeyPrefix.of(key));
  }

  private boolean rejects(ByteString key, View view) {
    for (var reserve : reserves) {
      for (var grown : reserve.found.values()) {
        if (grown.rejects(key, reserve.sizes(view))) {
          return !reserved.covers(key);
        }
      }
    }
    return false;
  }

  /// Logs the changes of the runaways since the last call.
  synchronized void logRunaways(View view) {
    var now = runaways(view);
    for (var prefix : now) {
      if (!logged.contains(prefix)) {
        LOGGER.warn(
            "the prefix \"{}\" fills the store, and gets no new keys; sampo doctor names its"
                + " writer",
            LimitedPrefix.name(prefix));
      }
    }
    for (var prefix : logged) {
      if (!now.contains(prefix)) {
        LOGGER.info("the prefix \"{}\" is no runaway any more", LimitedPrefix.name(prefix));
      }
    }
    logged = now;
  }

  private static boolean hasParent(ByteString prefix, Collection<ByteString> others) {
    return others.stream().anyMatch(other -> prefix.startsWith(other) && !prefix.equals(other));
  }

  /// A prefix that has no room for the keys that a request may create; null if there is none.
  @Nullable ByteString exceededBy(ProposalOrBuilder request, View view) {
    var runaway = runawayOf(request, view);
    if (runaway != null) {
      return runaway;
    }
    for (var quota : quotas.entrySet()) {
      Predicate<ByteString> counts =
          key -> !reserved.covers(key) || reserved.covers(quota.getKey());
      long added = new NewKeys(quota.getKey(), counts, view).of(request);
      if (added > 0 && view.current().bytesBelow(quota.getKey()) + added > quota.getValue()) {
        return quota.getKey();
      }
    }
    return null;
  }

  /// The bytes of the keys with a prefix that requests may create.
  ///
  /// @param counts is asked only about such keys
  private record NewKeys(ByteString prefix, Predicate<ByteString> counts, View view) {

    long of(ProposalOrBuilder request) {
      return request.hasPut() ? of(request.getPut(), List.of()) : of(request.getTxn());
    }

    private long of(TxnRequest txn) {
      return Math.max(
          of(txn.getSuccessList(), txn.getCompareList()), of(txn.getFailureList(), List.of()));
    }

    private long of(List<RequestOp> branch, List<Compare> holding) {
      long sum = 0;
      for (var op : branch) {
        sum += op.hasRequestPut() ? of(op.getRequestPut(), holding) : 0;
        sum += op.hasRequestTxn() ? of(op.getRequestTxn()) : 0;
      }
      return sum;
    }

    private long of(PutRequest put, List<Compare> holding) {
      var key = put.getKey();
      boolean isNew =
          key.startsWith(prefix)
              && !view.current().contains(key)
              && holding.stream().noneMatch(compare -> requires(compare, key))
              && counts.test(key);
      return isNew ? (long) key.size() + put.getValue().size() : 0;
    }

    /// An update of a deleted key must fail by its compare, from which its client learns of that.
    private static boolean requires(Compare compare, ByteString key) {
      return compare.getKey().equals(key)
          && compare.getRangeEnd().isEmpty()
          && compare.getResult() == Compare.CompareResult.EQUAL
          && switch (compare.getTarget()) {
            case MOD -> compare.getModRevision() > 0;
            case CREATE -> compare.getCreateRevision() > 0;
            case VERSION -> compare.getVersion() > 0;
            case VALUE -> true;
            case LEASE, UNRECOGNIZED -> false;
          };
    }
  }

  synchronized void rejected(ByteString prefix, Flow flow) {
    writers.merge(prefix, new Writer(flow, 1, time.nanoTime()), Writer::and);
  }

  /// The runaways, and all prefixes with a quota.
  synchronized List<LimitedPrefix> report(View view) {
    var runaways = runaways(view);
    return Stream.concat(runaways.stream(), quotas.keySet().stream())
        .distinct()
        .sorted(ByteString.unsignedLexicographicalComparator())
        .map(prefix -> report(prefix, runaways.contains(prefix), view))
        .toList();
  }

  private LimitedPrefix report(ByteString prefix, boolean hasRunAway, View view) {
    Writer writer = writers.get(prefix);
    return new LimitedPrefix(
        prefix,
        view.current().countBelow(prefix),
        view.current().bytesBelow(prefix),
        quotas.getOrDefault(prefix, 0L),
        hasRunAway,
        writer == null ? null : writer.flow,
        writer != null && time.nanoTime() - writer.lastNanos < RECENT.toNanos());
  }
}
