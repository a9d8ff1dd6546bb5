package sampo.client.requests;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.raft.WriteId;
import sampo.util.threads.Failures;

/// Numbers the writes of a client, so that it can send a write again without a second effect (Raft
/// thesis §6.3). Thread-safe.
///
/// 1. Before its first write, the client registers at the members, and gets the id of a writer.
/// 2. Each write gets the next number, which it has also when it is sent again.
/// 3. Each write tells the members the lowest number that is still in use, so that they can forget
///    the responses to lower ones.
/// 4. It also names the higher numbers that were given up without a known outcome. So a delayed
///    copy of such a write has no effect after a later write.
/// 5. If the members have forgotten the writer, the client registers again.
public final class ClientWriter {

  /// A registration, and the writes that use it.
  private static final class Registration {
    private final CompletableFuture<Long> id = new CompletableFuture<>();
    private final NavigableSet<Long> awaited = new TreeSet<>();
    private final NavigableSet<Long> givenUp = new TreeSet<>();
    private long last;

    synchronized WriteId next(long writer) {
      awaited.add(++last);
      givenUp.headSet(awaited.first()).clear();
      return new WriteId(writer, last, awaited.first(), List.copyOf(givenUp));
    }

    synchronized void end(long sequence) {
      awaited.remove(sequence);
    }

    synchronized void giveUp(long sequence) {
      givenUp.add(sequence);
      awaited.remove(sequence);
    }
  }

  /// A numbered write, which its client must end.
  public final class Numbered {
    private final Registration registration;
    private final WriteId id;

    private Numbered(Registration registration, long writer) {
      this.registration = registration;
      this.id = registration.next(writer);
    }

    public WriteId id() {
      return id;
    }

    /// Notes that the client never sends the write again.
    public void end() {
      registration.end(id.sequence());
    }

    /// Notes that the client never sends the write again, but does not know whether it takes
    /// effect.
    public void giveUp() {
      registration.giveUp(id.sequence());
    }

    /// Ends the write because the members have forgotten the writer, so that the next one registers
    /// again.
    public void forgotten() {
      end();
      current.compareAndSet(registration, null);
    }
  }

  private final Supplier<CompletionStage<Long>> register;
  private final AtomicReference<@Nullable Registration> current = new AtomicReference<>();

  /// @param register registers a writer at the members, and returns its id
  public ClientWriter(Supplier<CompletionStage<Long>> register) {
    this.register = register;
  }

  /// The number for the next write. Concurrent callers share one registration. Fails as the
  /// registration does.
  public CompletionStage<Numbered> next() {
    var registration = current.get();
    if (registration == null) {
      var mine = new Registration();
      var others = current.compareAndExchange(null, mine);
      registration = others == null ? mine : others;
      if (others == null) {
        begin(mine);
      }
    }
    var used = registration;
    return used.id.thenApply(writer -> new Numbered(used, writer));
  }

  private void begin(Registration mine) {
    var unused =
        register
            .get()
            .whenComplete((writer, failure) -> {
              if (failure == null) {
                mine.id.complete(writer);
              } else {
                current.compareAndSet(mine, null);
                mine.id.completeExceptionally(Failures.cause(failure));
              }
            });
  }
}
