package sampo.config;

import sampo.tls.TlsSettings;

/// The settings of TLS and of users.
///
/// @param clients TLS at the client URLs
/// @param peers TLS at the peer URLs
/// @param auth users and their tokens
public record SecuritySettings(TlsSettings clients, TlsSettings peers, AuthSettings auth) {}
