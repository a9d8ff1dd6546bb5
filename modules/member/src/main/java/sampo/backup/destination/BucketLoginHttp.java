package sampo.backup.destination;

import java.io.IOException;
import java.io.UncheckedIOException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.utils.AttributeMap;

/// Gives the proxies and the CAs of [BucketSettings] to the clients of STS and SSO, which the SDK
/// creates internally. Only a system property can select it, for the whole JVM, so the `sampo`
/// program sets that property, and an embedded member does not.
public final class BucketLoginHttp implements SdkHttpService {

  /// The SDK calls this constructor.
  public BucketLoginHttp() {}

  @Override
  public SdkHttpClient.Builder<?> createHttpClientBuilder() {
    return new LoginBuilder();
  }

  private static final class LoginBuilder implements SdkHttpClient.Builder<LoginBuilder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      try {
        return new BucketSettings(System.getenv(), BucketSettings.TIMEOUT).loginHttp();
      } catch (IOException invalid) {
        throw new UncheckedIOException(invalid);
      }
    }
  }
}
