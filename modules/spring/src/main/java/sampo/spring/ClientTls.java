package sampo.spring;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ResourceUtils;
import sampo.client.SampoClientBuilder;
import sampo.config.InvalidSettings;
import sampo.tls.ClientContext;

/// Gives a client the TLS of the properties: an SSL bundle, or PEM files at any of Spring's
/// locations. Renewed files, and a bundle that Spring reloads, apply to the next connection.
final class ClientTls {

  private record Managers(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {

    static Managers of(SslBundle bundle) {
      var managers = bundle.getManagers();
      return new Managers(
          first(X509ExtendedKeyManager.class, managers.getKeyManagers()),
          first(X509ExtendedTrustManager.class, managers.getTrustManagers()));
    }

    private static <T> T first(Class<T> type, Object[] managers) {
      return Stream.of(managers)
          .filter(type::isInstance)
          .map(type::cast)
          .findFirst()
          .orElseThrow(() -> new IllegalStateException("it has no " + type.getSimpleName()));
    }
  }

  private ClientTls() {}

  /// @throws InvalidSettings with the name of the property that cannot be used
  static void apply(
      SampoProperties properties, @Nullable SslBundles bundles, SampoClientBuilder builder) {
    var tls = properties.tls();
    if (!properties.ssl().bundle().isEmpty()) {
      applyBundle(properties.ssl().bundle(), bundles, builder);
    } else if (tls.locations().allMatch(location -> fileAt(location).isPresent())) {
      if (!tls.cacert().isEmpty()) {
        builder.trustedCertificates(fileAt(tls.cacert()).orElseThrow());
      }
      if (!tls.cert().isEmpty()) {
        builder.clientCertificate(
            fileAt(tls.cert()).orElseThrow(), fileAt(tls.key()).orElseThrow());
      }
    } else {
      var managers = read(tls);
      builder.tls(managers.keys, managers.trust);
    }
  }

  /// Empty for a resource that is no file, as one inside a jar.
  private static Optional<Path> fileAt(String location) {
    if (!ResourceUtils.isUrl(location)) {
      return Optional.of(Path.of(location));
    }
    try {
      var resource = ApplicationResourceLoader.get().getResource(location);
      return resource.isFile() ? Optional.of(resource.getFile().toPath()) : Optional.empty();
    } catch (IOException missing) {
      throw new InvalidSettings("sampo.tls: " + missing.getMessage());
    }
  }

  private static Managers read(SampoProperties.Tls tls) {
    var own = PemSslStoreDetails.forCertificate(tls.cert()).withPrivateKey(tls.key());
    var trusted = PemSslStoreDetails.forCertificate(tls.cacert());
    try {
      return Managers.of(SslBundle.of(new PemSslStoreBundle(own, trusted)));
    } catch (RuntimeException unusable) {
      throw invalid("sampo.tls " + tls.locations().toList(), unusable);
    }
  }

  private static void applyBundle(
      String name, @Nullable SslBundles bundles, SampoClientBuilder builder) {
    AtomicReference<Managers> managers;
    try {
      if (bundles == null) {
        throw new NoSuchSslBundleException(name, "the application has no SSL bundles");
      }
      var bundle = bundles.getBundle(name);
      if (bundle.getOptions().isSpecified()) {
        throw new IllegalStateException("the client cannot apply its options: remove them");
      }
      managers = new AtomicReference<>(Managers.of(bundle));
      bundles.addBundleUpdateHandler(name, renewed -> managers.set(Managers.of(renewed)));
    } catch (RuntimeException unusable) {
      throw invalid("sampo.ssl.bundle " + name, unusable);
    }
    builder.tls(
        ClientContext.current(() -> Objects.requireNonNull(managers.get()).keys),
        new CurrentTrust(() -> Objects.requireNonNull(managers.get()).trust));
  }

  private static InvalidSettings invalid(String property, RuntimeException cause) {
    return new InvalidSettings(
        property + ": " + NestedExceptionUtils.getMostSpecificCause(cause).getMessage());
  }
}
