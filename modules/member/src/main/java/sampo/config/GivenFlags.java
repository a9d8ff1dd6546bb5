package sampo.config;

import org.jspecify.annotations.Nullable;

/// The `--initial-` flags as the operator has given them. [Settings] may have other values, because
/// the data of a member outrank these flags.
///
/// @param peerUrl `--initial-advertise-peer-urls`; null if the flag is absent
/// @param error the reason why no member can bootstrap or join with the flags; null if one can
/// @param isResolved whether the settings have the peer URL that follows from the data
/// @param ifEmpty the reason why no empty cluster may begin; null if one may
public record GivenFlags(
    @Nullable HttpUrl peerUrl,
    @Nullable String error,
    boolean isResolved,
    @Nullable String ifEmpty) {

  /// Flags that ask for no data.
  public GivenFlags(@Nullable HttpUrl peerUrl, @Nullable String error, boolean isResolved) {
    this(peerUrl, error, isResolved, null);
  }

  /// To be called where no data name the members, so that the flags count.
  ///
  /// @throws InvalidSettings if they contradict each other
  public void requireConsistent() {
    if (error != null) {
      throw new InvalidSettings(error);
    }
  }

  /// To be called before an empty cluster begins.
  ///
  /// @throws InvalidSettings if a variable has asked for data
  public void requireMayBeEmpty() {
    if (ifEmpty != null) {
      throw new InvalidSettings(ifEmpty);
    }
  }

  GivenFlags resolved() {
    return new GivenFlags(peerUrl, error, true, ifEmpty);
  }
}
