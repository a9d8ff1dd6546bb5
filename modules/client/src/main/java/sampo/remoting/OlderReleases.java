package sampo.remoting;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The substitute for each [Capability] towards a process that has not announced it. Released
/// programs send and expect exactly these names, numbers and texts, so none may change.
///
/// | without | a process uses | needed by |
/// |---|---|---|
/// | [Capability#BULK_CONNECTION] | the ordinary connection | members up to 0.3.0 |
/// | [Capability#FILE_PROBE] | [#PROBED_PIECE] | members of 0.3.0 |
/// | [Capability#RECEIVER_IN_REQUEST] | [#nameSuffix] | members and applications of 0.3.0 |
/// | [Capability#NOT_STARTED] | [#NO_DATA], [#wouldBootstrap] | members of 0.3.0 |
/// | [Capability#STARTUP_REPORT] | only the intent | members of 0.4.0 |
/// | [Capability#PROPOSALS_REJECTED] | no message: the requests time out | members up to 0.5.0 |
///
/// 0.1.0 and 0.2.0 have none of these extensions, and tolerate what 0.3.0 sends for them. An entry
/// can go once upgrades no longer start from the release that needs it.
public final class OlderReleases {

  /// A request for this piece of a snapshot, which none has, stands for a probe. Members of 0.1.0
  /// and 0.2.0 respond that they have no such snapshot.
  public static final long PROBED_PIECE = 1L << 62;

  /// The failure with which a process says that it has no data, and begins no cluster itself.
  public static final String NO_DATA = "this member has no data";

  private static final String BOOTSTRAPS = NO_DATA + ", and would bootstrap the cluster ";
  private static final Pattern BOOTSTRAPPED = Pattern.compile(BOOTSTRAPS + "([0-9a-f]{1,16})");

  /// Pekko appends `$` and a counter to the name.
  private static final Pattern RECEIVER =
      Pattern.compile("[^~]*~(\\d{1,11})ms~([1-9]\\d{0,8})B\\$.*");

  private OlderReleases() {}

  /// The end of the name of an actor with these properties. Members of 0.1.0 and 0.2.0 take any
  /// name, but drop a request with an unknown field.
  public static String nameSuffix(Receiver receiver) {
    return "~" + (receiver.timeout().toMillis() + 1) + "ms~" + receiver.chunkBytes() + "B";
  }

  /// The properties in the name of an actor; null if it has none, as in 0.1.0 and 0.2.0.
  public static @Nullable Receiver receiverNamed(String name) {
    var parts = RECEIVER.matcher(name);
    return parts.matches()
        ? new Receiver(
            Duration.ofMillis(Long.parseLong(parts.group(1))), Integer.parseInt(parts.group(2)))
        : null;
  }

  /// The failure with which a process says that it has no data, and would bootstrap a cluster.
  public static String wouldBootstrap(long clusterId) {
    return BOOTSTRAPS + Long.toHexString(clusterId);
  }

  /// The cluster in a result of [#wouldBootstrap]; empty for any other text.
  public static OptionalLong bootstrappedCluster(String text) {
    var parts = BOOTSTRAPPED.matcher(text);
    return parts.matches()
        ? OptionalLong.of(Long.parseUnsignedLong(parts.group(1), 16))
        : OptionalLong.empty();
  }
}
