/// TLS for the connections of clients and peers. This package depends on neither Netty nor Pekko.
///
/// Where a thing is found:
///
/// - `LiveTls`: creates the engines of connections, and reloads the files when they change
/// - `TlsSettings`, `CertificateSource`, `TlsProtocols`: the settings
/// - `Contexts`, `Credentials`, `Pem`: how files become a TLS context
/// - `Trust`, `AllowedNames`, `CommonName`: how certificates of the other side are verified
/// - `SharedSecret`, `KeyTrust`: keys that both sides derive from a secret
/// - `SelfSigned`, `InsecureTrust`: self-signed certificates
/// - `CertificateParser`, `NamelessCertificate`: certificates without a subject
/// - `ClientContext`: TLS for clients
/// - `HandshakeFailure`: why a handshake has failed
@NullMarked
package sampo.tls;

import org.jspecify.annotations.NullMarked;
