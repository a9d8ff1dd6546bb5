package sampo.backup.destination;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// Takes the credentials from the first source that has some. Unlike the SDK's chain, it tells a
/// source that nobody has configured from one that has failed, and keeps that failure.
final class BucketCredentials implements AwsCredentialsProvider, SdkAutoCloseable {

  /// No source has credentials. The cause is the failure of the first configured one, if any.
  static final class LoginFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String remedy;

    private LoginFailure(String message, @Nullable Throwable cause, String remedy) {
      super(message, cause);
      this.remedy = remedy;
    }

    /// The end of the message, after the cause; may be empty.
    String remedy() {
      return remedy;
    }
  }

  private record Source(
      String name, AwsCredentialsProvider provider, BooleanSupplier isConfigured) {}

  private final BucketSettings settings;
  private final List<Source> sources = new ArrayList<>();

  /// It is asked first, so that a request does not wait for the failures of those before it.
  private volatile @Nullable Source working;

  BucketCredentials(BucketSettings settings) {
    this.settings = settings;
    add("aws.accessKeyId", SystemPropertyCredentialsProvider.create(), () -> false);
    add(
        "AWS_ACCESS_KEY_ID",
        EnvironmentVariableCredentialsProvider.create(),
        () -> settings.variable("AWS_ACCESS_KEY_ID").isPresent());
    add(
        "the token in AWS_WEB_IDENTITY_TOKEN_FILE for AWS_ROLE_ARN",
        WebIdentityTokenFileCredentialsProvider.create(),
        () ->
            settings
                .setting("aws.webIdentityTokenFile", "AWS_WEB_IDENTITY_TOKEN_FILE")
                .isPresent());
    add(
        "the profile " + settings.profileName(),
        ProfileCredentialsProvider.create(),
        settings::hasProfileLogin);
    add(
        "the credentials of the container",
        ContainerCredentialsProvider.builder().build(),
        () ->
            settings.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI").isPresent()
                || settings.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").isPresent());
    if (settings
        .setting("aws.disableEc2Metadata", "AWS_EC2_METADATA_DISABLED")
        .filter("false"::equalsIgnoreCase)
        .isPresent()) {
      add("the role of the EC2 instance", InstanceProfileCredentialsProvider.create(), () -> true);
    }
  }

  private void add(String name, AwsCredentialsProvider provider, BooleanSupplier isConfigured) {
    sources.add(new Source(name, provider, isConfigured));
  }

  @Override
  public AwsCredentials resolveCredentials() {
    var order = new ArrayList<>(sources);
    Source last = working;
    if (last != null) {
      order.remove(last);
      order.addFirst(last);
    }
    LoginFailure first = null;
    for (Source source : order) {
      try {
        var credentials = source.provider().resolveCredentials();
        working = source;
        return credentials;
      } catch (RuntimeException failure) {
        if (first == null && source.isConfigured().getAsBoolean()) {
          first = failed(source, failure);
        }
      }
    }
    throw first != null
        ? first
        : new LoginFailure(
            "no credentials were found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or"
                + " AWS_PROFILE, or AWS_EC2_METADATA_DISABLED=false for the role of an EC2"
                + " instance",
            null,
            "");
  }

  private LoginFailure failed(Source source, RuntimeException failure) {
    boolean isSso = source.provider() instanceof ProfileCredentialsProvider && settings.isSso();
    return new LoginFailure(
        "the login with " + source.name() + " has failed",
        failure,
        isSso ? "; if the session has ended, run aws sso login" : "");
  }

  @Override
  public void close() {
    for (Source source : sources) {
      if (source.provider() instanceof SdkAutoCloseable provider) {
        provider.close();
      }
    }
  }
}
