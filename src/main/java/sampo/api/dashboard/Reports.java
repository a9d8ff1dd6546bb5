package sampo.api.dashboard;

import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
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
    /// The users with the role root, because the report names keys and clients.
    ROOT;

    void check(AccessCheck check) {
      switch (this) {
        case USERS -> check.requireUser();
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
  record Report(Readers readers, Supplier<JsonElement> content) {}

  private final Map<String, Report> byName = new ConcurrentHashMap<>();
  private volatile Others others = (_, _) -> CompletableFuture.completedFuture(ByteString.EMPTY);

  /// Adds a report.
  ///
  /// @param name a part of its path: lower-case letters
  /// @param content creates the report each time that it is read, in some milliseconds; it may
  ///   block for up to 2 seconds
  /// @throws IllegalArgumentException if the name is taken
  public Reports with(String name, Readers readers, Supplier<JsonElement> content) {
    if (byName.putIfAbsent(name, new Report(readers, content)) != null) {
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

  /// The JSON of a report, for another member, which has checked who may read it; empty if there is
  /// none.
  public ByteString json(String name) {
    var report = find(name);
    return report == null
        ? ByteString.EMPTY
        : ByteString.copyFromUtf8(report.content().get().toString());
  }
}
