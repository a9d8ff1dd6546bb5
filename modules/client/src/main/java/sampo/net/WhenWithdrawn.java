package sampo.net;

import io.grpc.Metadata;

/// The header by which a client tells a withdrawn member what to do with a call. Other members,
/// older releases and etcd ignore it.
public enum WhenWithdrawn {
  /// The call is meant for this member.
  SERVE,
  /// The client has another member to try. The call then fails with "no leader", without effect.
  REJECT,
  /// etcd's Go client or jetcd has other endpoints, so the member need not find that out. Without
  /// them, calls fail that could have waited for the end of the withdrawal.
  LEAVE;

  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("sampo-when-withdrawn", Metadata.ASCII_STRING_MARSHALLER);

  public boolean isIn(Metadata headers) {
    return name().equalsIgnoreCase(headers.get(HEADER));
  }

  public void addTo(Metadata headers) {
    headers.discardAll(HEADER);
    headers.put(HEADER, name());
  }
}
