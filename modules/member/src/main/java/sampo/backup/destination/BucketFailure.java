package sampo.backup.destination;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import sampo.backup.destination.AccessFailure.Kind;
import sampo.backup.destination.BucketCredentials.LoginFailure;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;

/// An exception of the SDK, classified and explained to an operator.
///
/// @param reason the cause in the words of the store or of the system, and the remedy
record BucketFailure(Kind kind, String reason) {

  /// The errors that pass, although their status may be below 500. A completion sends 200 first.
  private static final Set<String> PASSING =
      Set.of(
          "InternalError", "OperationAborted", "RequestTimeout", "ServiceUnavailable", "SlowDown");

  private static final Set<String> WRONG_KEY =
      Set.of("InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken");

  /// @param hasProxy whether a variable names a proxy
  static BucketFailure of(Throwable failure, boolean hasProxy) {
    var login = cause(failure, LoginFailure.class);
    if (login.isPresent()) {
      return ofLogin(login.get(), hasProxy);
    }
    return failure instanceof AwsServiceException response
        ? new BucketFailure(
            kind(response), "the store responds with " + described(response, remedy(response)))
        : withoutResponse(failure, "AWS_ENDPOINT_URL", hasProxy)
            .orElseGet(() ->
                new BucketFailure(
                    failure instanceof SdkException ? Kind.UNAVAILABLE : Kind.MISCONFIGURED,
                    failure.toString()));
  }

  /// The error code of a response of S3; empty if there is none.
  static String code(Throwable failure) {
    return failure instanceof AwsServiceException response && response.awsErrorDetails() != null
        ? Objects.requireNonNullElse(response.awsErrorDetails().errorCode(), "")
        : "";
  }

  private static BucketFailure ofLogin(LoginFailure login, boolean hasProxy) {
    Throwable failure = login.getCause();
    if (failure == null) {
      return new BucketFailure(Kind.DENIED, String.valueOf(login.getMessage()));
    }
    var cause =
        cause(failure, AwsServiceException.class)
            .map(response ->
                new BucketFailure(
                    kind(response) == Kind.UNAVAILABLE ? Kind.UNAVAILABLE : Kind.DENIED,
                    "the response is " + described(response, "")))
            .or(() -> withoutResponse(failure, "the URL of the login", hasProxy))
            .orElseGet(() -> new BucketFailure(Kind.DENIED, String.valueOf(failure.getMessage())));
    return new BucketFailure(cause.kind, login.getMessage() + ": " + cause.reason + login.remedy());
  }

  private static Kind kind(AwsServiceException response) {
    int status = response.statusCode();
    if ((status >= 500 && status != 501)
        || status == 408
        || status == 429
        || response.isThrottlingException()
        || PASSING.contains(code(response))) {
      return Kind.UNAVAILABLE;
    }
    return status == 401 || status == 403 || status == 407 || WRONG_KEY.contains(code(response))
        ? Kind.DENIED
        : Kind.MISCONFIGURED;
  }

  private static String remedy(AwsServiceException response) {
    if (WRONG_KEY.contains(code(response))) {
      return "check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN";
    }
    return switch (code(response)) {
      case "NoSuchBucket" -> "create the bucket, or correct its name";
      case "AccessDenied" -> "check the credentials, and their permissions for this prefix";
      case "PermanentRedirect", "AuthorizationHeaderMalformed", "InvalidRegion" ->
          "set AWS_REGION to the region of the bucket";
      case "RequestTimeTooSkewed" -> "correct the clock of this machine";
      case "" ->
          response.statusCode() == 407
              ? "check the user and the password in HTTP_PROXY"
              : "check that AWS_ENDPOINT_URL names an S3-compatible store";
      default -> "";
    };
  }

  /// The status, the code, the remedy if there is one, and the message of the response.
  private static String described(AwsServiceException response, String remedy) {
    var details = response.awsErrorDetails();
    String message =
        details == null || details.errorMessage() == null
            ? ""
            : details.errorMessage().replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
    String both = remedy.isEmpty() || message.isEmpty() ? "%s%s" : "%s (%s)";
    String text = both.formatted(remedy, message);
    return (response.statusCode() + " " + code(response)).strip()
        + (text.isEmpty() ? "" : ": " + text);
  }

  private static Optional<BucketFailure> withoutResponse(
      Throwable failure, String url, boolean hasProxy) {
    boolean isUntrusted = cause(failure, CertificateException.class).isPresent();
    String network = hasProxy ? "the network, HTTPS_PROXY, HTTP_PROXY and NO_PROXY" : "the network";
    return cause(failure, IOException.class)
        .map(cause ->
            switch (cause) {
              case AccessFailure own ->
                  new BucketFailure(own.kind(), String.valueOf(own.getMessage()));
              case FileSystemException file ->
                  new BucketFailure(
                      Kind.DENIED,
                      "cannot read %s (%s)"
                          .formatted(file.getFile(), file.getClass().getSimpleName()));
              default ->
                  new BucketFailure(
                      isUntrusted ? Kind.MISCONFIGURED : Kind.UNAVAILABLE,
                      "%s (%s): check %s and %s"
                          .formatted(
                              cause.getMessage(),
                              cause.getClass().getSimpleName(),
                              url,
                              cause instanceof SSLException ? "AWS_CA_BUNDLE" : network));
            });
  }

  private static <T> Optional<T> cause(Throwable failure, Class<T> type) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst();
  }
}
