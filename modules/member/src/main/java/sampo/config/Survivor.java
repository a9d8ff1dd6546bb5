package sampo.config;

import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Pattern;

/// The member from which a cluster continues after it has lost its quorum for good
/// (`--continue-from`). The cluster gets another id then, so the setting cannot apply twice.
///
/// @param name the name of the member
/// @param clusterId the cluster that has lost its quorum
/// @param acceptsLoss whether its data count although newer ones may exist (`:accept-loss`)
/// @param ignoresSilent whether members that do not respond are gone for good (`:ignore-silent`)
public record Survivor(String name, long clusterId, boolean acceptsLoss, boolean ignoresSilent) {

  private static final String ACCEPT_LOSS = ":accept-loss";
  private static final String IGNORE_SILENT = ":ignore-silent";

  private static final Pattern FORM =
      Pattern.compile(
          "(\\S+)@(?:0x)?((?!0*(?::|$))\\p{XDigit}{1,16})((?:%s|%s){0,4})"
              .formatted(ACCEPT_LOSS, IGNORE_SILENT),
          Pattern.CASE_INSENSITIVE);

  /// An id as `etcdctl -w json` prints it.
  private static final Pattern DECIMAL = Pattern.compile("@(\\d{17,20})(?::|$)");

  public Survivor(String name, long clusterId) {
    this(name, clusterId, false, false);
  }

  /// Parses the result of [#toString].
  ///
  /// @throws InvalidSettings if the text has another form
  public static Survivor parse(String text) {
    var parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new InvalidSettings(
          ("--continue-from is the name of a member and the hexadecimal id of its cluster, such as"
                  + " m1@cdf818194e3a8c32, not \"%s\". Only :accept-loss and :ignore-silent may"
                  + " follow%s")
              .formatted(text, asHexadecimal(text)));
    }
    String suffixes = parts.group(3).toLowerCase(Locale.ROOT);
    return new Survivor(
        parts.group(1),
        Long.parseUnsignedLong(parts.group(2), 16),
        suffixes.contains(ACCEPT_LOSS),
        suffixes.contains(IGNORE_SILENT));
  }

  private static String asHexadecimal(String text) {
    var decimal = DECIMAL.matcher(text);
    return decimal.find()
        ? ". If the id is decimal, it is " + new BigInteger(decimal.group(1)).toString(16)
        : "";
  }

  @Override
  public String toString() {
    return "%s@%x".formatted(name, clusterId)
        + (ignoresSilent ? IGNORE_SILENT : "")
        + (acceptsLoss ? ACCEPT_LOSS : "");
  }
}
