package sampo.destination;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;

/// Configures a client of S3 from the variables of the AWS tools, or from the SDK's system
/// properties, which take precedence.
///
/// The client asks the metadata service of EC2 only if `AWS_EC2_METADATA_DISABLED` is `false`.
/// Elsewhere that address belongs to somebody else, and its timeouts would hide a missing key.
///
/// @param timeout for connecting, and for each read of a socket
record BucketSettings(Map<String, String> environment, Duration timeout) {

  /// @throws IOException if a variable is invalid
  S3Client client() throws IOException {
    var http = UrlConnectionHttpClient.builder().connectionTimeout(timeout).socketTimeout(timeout);
    Optional<String> bundle = variable("AWS_CA_BUNDLE");
    if (bundle.isPresent()) {
      TrustManager[] trusted = trusting(Path.of(bundle.get()));
      http.tlsTrustManagersProvider(() -> trusted);
    }
    Optional<URI> endpoint = endpoint();
    var client =
        S3Client.builder()
            .httpClientBuilder(http)
            .defaultsMode(DefaultsMode.STANDARD)
            .region(region())
            .credentialsProvider(credentials())
            .forcePathStyle(
                variable("AWS_S3_FORCE_PATH_STYLE")
                    .map(Boolean::parseBoolean)
                    .orElse(endpoint.isPresent()))
            // Many compatible stores lack trailing checksums and chunk signatures. All of them
            // verify the Content-MD5 of BucketUpload.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
    endpoint.ifPresent(client::endpointOverride);
    return client.build();
  }

  private Optional<URI> endpoint() throws IOException {
    Optional<String> text =
        setting("aws.endpointUrlS3", "AWS_ENDPOINT_URL_S3")
            .or(() -> setting("aws.endpointUrl", "AWS_ENDPOINT_URL"));
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      var url = new URI(text.get());
      if (text.get().matches("https?://[^@]+") && url.getHost() != null) {
        return Optional.of(url);
      }
    } catch (URISyntaxException invalid) {
      // The message below covers this case, without the text, which may contain a password.
    }
    throw new IOException("AWS_ENDPOINT_URL must be http://HOST[:PORT] or https://HOST[:PORT]");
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

  private AwsCredentialsProvider credentials() {
    var chain =
        AwsCredentialsProviderChain.builder()
            .addCredentialsProvider(SystemPropertyCredentialsProvider.create())
            .addCredentialsProvider(EnvironmentVariableCredentialsProvider.create())
            .addCredentialsProvider(WebIdentityTokenFileCredentialsProvider.create())
            .addCredentialsProvider(ProfileCredentialsProvider.create())
            .addCredentialsProvider(ContainerCredentialsProvider.builder().build());
    if (setting("aws.disableEc2Metadata", "AWS_EC2_METADATA_DISABLED")
        .filter("false"::equalsIgnoreCase)
        .isPresent()) {
      chain.addCredentialsProvider(InstanceProfileCredentialsProvider.create());
    }
    return chain.build();
  }

  private static TrustManager[] trusting(Path bundle) throws IOException {
    try (var in = Files.newInputStream(bundle)) {
      var store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("ca" + store.size(), certificate);
      }
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return factory.getTrustManagers();
    } catch (IOException | GeneralSecurityException invalid) {
      throw new IOException(
          "AWS_CA_BUNDLE must name a readable file of PEM certificates: " + invalid);
    }
  }

  private Optional<String> setting(String property, String variable) {
    return Optional.ofNullable(System.getProperty(property)).or(() -> variable(variable));
  }

  private Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }
}
