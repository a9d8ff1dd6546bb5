package sampo.backup.destination;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import sampo.util.text.TextDecoder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;

/// Configures a client of S3 from the variables and the profile of the AWS tools, or from the SDK's
/// system properties, which take precedence.
///
/// The client asks the metadata service of EC2 only if `AWS_EC2_METADATA_DISABLED` is `false`.
/// Elsewhere that address belongs to somebody else, and its timeouts would hide a missing key.
///
/// @param timeout for connecting, and for each read of a socket
record BucketSettings(
    Map<String, String> environment, Duration timeout, ServerSideEncryption encryption) {

  static final Duration TIMEOUT = Duration.ofSeconds(15);

  BucketSettings(Map<String, String> environment, Duration timeout) {
    this(environment, timeout, ServerSideEncryption.DEFAULT);
  }

  /// @throws IOException if a variable is invalid
  S3Client client() throws IOException {
    Optional<URI> endpoint = endpoint();
    var client =
        S3Client.builder()
            .httpClient(http(false))
            .defaultsMode(DefaultsMode.STANDARD)
            .region(region())
            .credentialsProvider(new BucketCredentials(this))
            .forcePathStyle(isPathStyle(endpoint.isPresent()))
            // Many compatible stores lack trailing checksums and chunk signatures. All of them
            // verify the Content-MD5 of BucketUpload.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
    endpoint.ifPresent(client::endpointOverride);
    return client.build();
  }

  private boolean isPathStyle(boolean hasEndpoint) throws IOException {
    Optional<String> forced = variable("AWS_S3_FORCE_PATH_STYLE");
    if (forced.isPresent()) {
      return Boolean.parseBoolean(forced.get());
    }
    return switch (profile("s3.addressing_style").orElse("auto")) {
      case "path" -> true;
      case "virtual" -> false;
      case "auto" -> hasEndpoint;
      default -> throw new IOException("addressing_style must be path, virtual or auto");
    };
  }

  private Optional<URI> endpoint() throws IOException {
    Optional<String> text =
        setting("aws.endpointUrlS3", "AWS_ENDPOINT_URL_S3")
            .or(() -> setting("aws.endpointUrl", "AWS_ENDPOINT_URL"));
    return text.isEmpty() ? Optional.empty() : Optional.of(Location.Bucket.endpoint(text.get()));
  }

  private Region region() {
    Optional<String> name =
        setting("aws.region", "AWS_REGION").or(() -> variable("AWS_DEFAULT_REGION"));
    try {
      return name.map(Region::of).orElseGet(() -> new AwsProfileRegionProvider().getRegion());
    } catch (SdkClientException noProfile) {
      return Region.US_EAST_1;
    }
  }

  /// The connections to STS and SSO. They also trust the JDK's CAs, because a store with a private
  /// CA may accept a login at Amazon.
  SdkHttpClient loginHttp() throws IOException {
    return http(true);
  }

  private SdkHttpClient http(boolean trustsJdk) throws IOException {
    Optional<String> bundle = variable("AWS_CA_BUNDLE").or(() -> profile("ca_bundle"));
    SSLSocketFactory tls = bundle.isPresent() ? trusting(Path.of(bundle.get()), trustsJdk) : null;
    var proxies = new Proxies(environment);
    int millis = Math.toIntExact(timeout.toMillis());
    return UrlConnectionHttpClient.create(url -> {
      try {
        var connection = proxies.open(url);
        connection.setConnectTimeout(millis);
        connection.setReadTimeout(endsUpload(url) ? 0 : millis);
        if (tls != null && connection instanceof HttpsURLConnection secure) {
          secure.setSSLSocketFactory(tls);
        }
        return connection;
      } catch (IOException invalid) {
        throw new UncheckedIOException(invalid);
      }
    });
  }

  /// Some stores send nothing while they join the chunks of an upload, so only the limit of
  /// [BucketClient] applies to that request.
  private static boolean endsUpload(URI url) {
    return Objects.toString(url.getRawQuery(), "").matches("uploadId=[^&]*");
  }

  private static SSLSocketFactory trusting(Path bundle, boolean trustsJdk) throws IOException {
    try {
      byte[] pem = TextDecoder.ofPem(Files.readAllBytes(bundle)).getBytes(StandardCharsets.UTF_8);
      var certificates =
          new ArrayList<Certificate>(
              CertificateFactory.getInstance("X.509")
                  .generateCertificates(new ByteArrayInputStream(pem)));
      if (certificates.isEmpty()) {
        throw new IOException(bundle + " has none");
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      if (trustsJdk) {
        trust.init((KeyStore) null);
        var jdk = (X509TrustManager) trust.getTrustManagers()[0];
        certificates.addAll(List.of(jdk.getAcceptedIssuers()));
      }
      var store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (var certificate : certificates) {
        store.setCertificateEntry("ca" + store.size(), certificate);
      }
      trust.init(store);
      var context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (IOException | GeneralSecurityException invalid) {
      throw new IOException(
          "AWS_CA_BUNDLE must name a readable file of PEM certificates: " + invalid);
    }
  }

  String profileName() {
    return setting("aws.profile", "AWS_PROFILE").orElse("default");
  }

  /// Whether the user expects credentials from the profile.
  boolean hasProfileLogin() {
    return setting("aws.profile", "AWS_PROFILE").isPresent()
        || isSso()
        || hasAny("aws_access_key_id", "role_arn", "credential_process", "login_session");
  }

  boolean isSso() {
    return hasAny("sso_session", "sso_start_url");
  }

  private boolean hasAny(String... keys) {
    return Stream.of(keys).anyMatch(key -> profile(key).isPresent());
  }

  private Optional<String> profile(String key) {
    return ProfileFile.defaultProfileFile().profile(profileName()).flatMap(it -> it.property(key));
  }

  Optional<String> setting(String property, String variable) {
    return Optional.ofNullable(System.getProperty(property)).or(() -> variable(variable));
  }

  Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }
}
