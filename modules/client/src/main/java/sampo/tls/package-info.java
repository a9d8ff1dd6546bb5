/// TLS for the connections of clients and peers. This package depends on neither Netty nor Pekko.
///
/// Where a thing is found:
///
/// - `LiveTls`: creates the engines of connections, and reloads the files when they change
/// - `TlsSettings`, `CertificateSource`, `TlsProtocols`: the settings
/// - `Contexts`, `Credentials`, `Pem`, `Der`: how files become a TLS context
/// - `Trust`, `AllowedNames`, `CommonName`: how certificates of the other side are verified
/// - `TrustedCas`, `PathSearch`: the paths from a certificate to its CAs
/// - `NameRules`, `Subtree`, `AlternativeName`: name constraints
/// - `SharedSecret`, `KeyTrust`: keys that both sides derive from a secret
/// - `SelfSigned`, `InsecureTrust`: self-signed certificates
/// - `CertifiedKey`, `Certificates`: the CA and the certificates of `sampo init`
/// - `CertificateBundle`, `TlsTrial`: how it combines and verifies them
/// - `CertificateParser`, `AdaptedCertificate`: certificates that the JDK does not parse
/// - `ClientContext`: TLS for clients
/// - `BouncyCastle`: which of these a client cannot use without that library
/// - `HandshakeFailure`: why a handshake has failed
@NullMarked
package sampo.tls;

import org.jspecify.annotations.NullMarked;
