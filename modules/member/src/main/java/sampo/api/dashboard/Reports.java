package sampo.api.dashboard;

import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.state.auth.AccessCheck;

/// The reports of a member about itself, by name: `load` is served at `/dashboard/api/load`.
/// Thread-safe.
public final class Reports {

  /// The users who may read a report while authentication is on.
  public enum Readers {
    /// Everybody who is logged in.
    USERS,
    /// The users who may monitor, because the report names clients and prefixes of keys.
    MONITORS,
    /// The users with the role root, because the report names keys or locations.
    ROOT;

    /// Reports are about one member, so a stale login may read them.
    void check(AccessCheck any) {
      var check = any.allowingStale();
      switch (this) {
        case USERS -> check.requireUser();
        case MONITORS -> check.requireMonitor();
        case ROOT -> check.requireRoot();
      }
    }
  }

  /// Asks another member for its report, over the connection between members.
  @FunctionalInterface
  public interface Others {
    /// Completes with the JSON of the report; empty if that member has no such report.
    CompletionStage<ByteString> ask(long member, String report);
  }

  /// @param content called on a thread for bulk reads
  /// @param redaction removes what only the role root may see, also from the reports of others
  record Report(Readers readers, Supplier<JsonElement> content, Consumer<JsonElement> redaction) {}

  /// How long another member may take for its report: 2 s to create it, and a long round trip. It
  /// does not follow the election timeout, because `doctor` and `top` wait 5 s for all reports, and
  /// must get those of the others while one member is down.
  private static final long TIMEOUT_SECONDS = 3;

  private final Map<String, Report> byName = new ConcurrentHashMap<>();
  private volatile Others others = (_, _) -> CompletableFuture.completedFuture(ByteString.EMPTY);

  /// Adds a report.
  ///
  /// @param name a part of its path: lower-case letters
  /// @param content creates the report each time that it is read, in some milliseconds; it may
  ///   block for up to 2 seconds
  /// @throws IllegalArgumentException if the name is taken
  public Reports with(String name, Readers readers, Supplier<JsonElement> content) {
    return with(name, readers, content, _ -> {});
  }

  /// Adds a report with details that only the role root may see.
  ///
  /// @param redaction removes them from the JSON, for all other readers
  public Reports with(
      String name,
      Readers readers,
      Supplier<JsonElement> content,
      Consumer<JsonElement> redaction) {
    if (byName.putIfAbsent(name, new Report(readers, content, redaction)) != null) {
      throw new IllegalArgumentException("two reports with the name " + name);
    }
    return this;
  }

  /// Lets the page show the reports of the other members too.
  public void askOthers(Others by) {
    others = by;
  }

  /// The report with a name; null if there is none.
  @Nullable Report find(String name) {
    return byName.get(name);
  }

  /// The access to the reports of the other members.
  public Others others() {
    return others;
  }

  /// The JSON of a report of another member; empty if it has none. Fails after a timeout.
  CompletableFuture<ByteString> of(long member, String name) {
    return others
        .ask(member, name)
        .toCompletableFuture()
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /// The JSON of a report, for another member, which has checked who may read it; empty if there is
  /// none.
  public ByteString json(String name) {
    var report = find(name);
    return report == null
        ? ByteString.EMPTY
        : ByteString.copyFromUtf8(report.content().get().toString());
  }
}
