package sampo.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/// A certificate with its private key.
///
/// @param chain the certificate, followed by the intermediate certificates up to its CA
record Credentials(List<X509Certificate> chain, PrivateKey key) {

  private static final char[] NO_PASSWORD = new char[0];

  /// @param certificates name of the certificate file, for error messages
  /// @param keys name of the key file, for error messages
  /// @throws InvalidTls if one of them is missing, or the key does not belong to the certificate
  static Credentials of(String certificates, Pem chain, String keys, Pem key) {
    if (chain.certificates().isEmpty()) {
      throw new InvalidTls(certificates + " holds no certificate");
    }
    if (key.keys().isEmpty()) {
      throw new InvalidTls(keys + " holds no private key");
    }
    var credentials = new Credentials(chain.certificates(), key.keys().get(0));
    if (!credentials.match()) {
      throw new InvalidTls(
          "the key in %s is not that of the certificate in %s".formatted(keys, certificates));
    }
    return credentials;
  }

  /// When the certificate expires.
  Instant expiry() {
    return chain.get(0).getNotAfter().toInstant();
  }

  boolean match() {
    byte[] text = {1, 2, 3};
    try {
      var signature = Signature.getInstance(signature(key.getAlgorithm()));
      signature.initSign(key);
      signature.update(text);
      byte[] signed = signature.sign();
      signature.initVerify(chain.get(0).getPublicKey());
      signature.update(text);
      return signature.verify(signed);
    } catch (GeneralSecurityException differentKinds) {
      return false;
    }
  }

  static String signature(String keyAlgorithm) {
    return switch (keyAlgorithm) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> "Ed25519";
    };
  }

  /// The key for [javax.net.ssl.SSLContext]. The store that Java wants for it is only in memory.
  /// Its type is the old one, because a PKCS12 store would encrypt the key slowly, at each start.
  KeyManager[] keyManagers() throws GeneralSecurityException {
    try {
      var store = KeyStore.getInstance("JKS");
      store.load(null, NO_PASSWORD);
      store.setKeyEntry("member", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
      var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, NO_PASSWORD);
      return factory.getKeyManagers();
    } catch (IOException inMemory) {
      throw new GeneralSecurityException(inMemory);
    }
  }
}
