package sampo.peerport;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.util.time.Time;

/// Finds the addresses of peers, also while their names do not resolve. Only the event loop uses an
/// instance.
///
/// 1. Each connection asks the resolver. A name has one lookup at a time, so that none queue up at
///    a resolver that hangs.
/// 2. If the lookup fails or takes longer than [#WAIT], the connection uses the last addresses.
/// 3. The name is then looked up until it resolves. If it has lost the address, the connection is
///    closed: it may still be waiting for a machine that is gone, or have reached another process.
final class PeerNames {

  /// How long a connection waits for a lookup, and the interval between lookups that fail.
  static final Duration WAIT = Duration.ofMillis(200);

  /// Applications have names too, and come and go. The least recently used name is dropped.
  private static final int MAX_NAMES = 10_000;

  /// The addresses of a host.
  ///
  /// @param all at least one
  /// @param dialing must get each registered channel, with the address that it connects to
  record Addresses(List<InetAddress> all, BiConsumer<Channel, InetAddress> dialing) {

    static Addresses current(List<InetAddress> all) {
      return new Addresses(all, (_, _) -> {});
    }

    Addresses withoutFirst() {
      return new Addresses(all.subList(1, all.size()), dialing);
    }
  }

  private final Function<String, CompletionStage<List<InetAddress>>> resolver;
  private final Time time;
  private final Executor loop;
  private final SequencedMap<String, Name> names = new LinkedHashMap<>();

  /// @param resolver completes each lookup, at the latest with a timeout
  PeerNames(
      Function<String, CompletionStage<List<InetAddress>>> resolver, Time time, Executor loop) {
    this.resolver = resolver;
    this.time = time;
    this.loop = loop;
  }

  /// Fails only for a name that has never resolved.
  CompletableFuture<Addresses> resolve(String host) {
    Name name = names.computeIfAbsent(host, Name::new);
    names.putLast(host, name);
    if (names.size() > MAX_NAMES) {
      names.pollFirstEntry();
    }
    var current = name.lookUp().thenApply(Addresses::current);
    if (name.last.isEmpty()) {
      return current;
    }
    var last = new Addresses(name.last, name::confirm);
    var either = current.exceptionally(_ -> last);
    var _ = time.schedule(WAIT, loop, () -> either.complete(last));
    return either;
  }

  private final class Name {

    private final String host;
    private List<InetAddress> last = List.of();
    private @Nullable CompletableFuture<List<InetAddress>> lookup;

    Name(String host) {
      this.host = host;
    }

    CompletableFuture<List<InetAddress>> lookUp() {
      if (lookup == null || lookup.isDone()) {
        lookup =
            resolver
                .apply(host)
                .whenCompleteAsync((found, _) -> remember(found), loop)
                .toCompletableFuture();
      }
      return lookup;
    }

    private void remember(@Nullable List<InetAddress> found) {
      if (found != null) {
        last = found;
      }
    }

    void confirm(Channel channel, InetAddress address) {
      if (!channel.isOpen()) {
        return;
      }
      var _ =
          lookUp()
              .whenComplete((addresses, failure) -> {
                if (failure != null) {
                  var _ = time.schedule(WAIT, loop, () -> confirm(channel, address));
                } else if (!addresses.contains(address)) {
                  var _ = channel.close();
                }
              });
    }
  }
}
