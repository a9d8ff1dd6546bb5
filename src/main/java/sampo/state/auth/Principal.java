package sampo.state.auth;

/// The authenticated sender of a request.
public sealed interface Principal {

  /// The members themselves, or an application that embeds one. Everything is allowed to them.
  enum Inside implements Principal {
    INSIDE
  }

  /// A client without credentials.
  enum Anonymous implements Principal {
    ANONYMOUS
  }

  /// A client that was authenticated by a token or a TLS certificate.
  ///
  /// @param revision the auth revision at which the client was authenticated
  record Named(String name, long revision) implements Principal {}

  /// A client with one of the [StaleTokens]. It is allowed nothing, except by the rules that use
  /// [AccessCheck#allowingStale].
  record Stale(String name) implements Principal {}
}
