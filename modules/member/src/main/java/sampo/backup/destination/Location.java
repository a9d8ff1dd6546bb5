package sampo.backup.destination;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import sampo.storage.Directories;
import sampo.util.text.Verbatim;

/// Where backups are, as an operator names it. `toString` returns that name.
public sealed interface Location {

  /// A directory of this machine.
  record Directory(Path path) implements Location {
    @Override
    public String toString() {
      return path.toString();
    }
  }

  /// The objects of an S3-compatible store whose keys begin with a prefix.
  ///
  /// @param prefix empty, or with a `/` at its end
  record Bucket(String name, String prefix) implements Location {
    private static final String SCHEME = "s3://";
    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{1,253}\\w");
    private static final Pattern PREFIX = Pattern.compile("((?!\\.\\.?/)[^/?#\\p{Cntrl}]+/)*");

    /// The messages do not repeat the text, which may contain a password.
    private static Bucket parse(String text) {
      String path = text.substring(SCHEME.length()) + (text.endsWith("/") ? "" : "/");
      int slash = path.indexOf('/');
      if (slash < 0 || !NAME.matcher(path.substring(0, slash)).matches()) {
        throw new IllegalArgumentException(
            "expected s3://BUCKET/PREFIX, with the name of a bucket; the endpoint belongs in"
                + " AWS_ENDPOINT_URL, and credentials in AWS_ACCESS_KEY_ID and"
                + " AWS_SECRET_ACCESS_KEY");
      }
      if (!PREFIX.matcher(path.substring(slash + 1)).matches()) {
        throw new IllegalArgumentException(
            "the prefix of s3://BUCKET/PREFIX must not contain //, /./, /../, ? or #");
      }
      if (text.matches("(?s).*[\\h\\p{Cf}\"'“”‘’]")) {
        throw new IllegalArgumentException(
            "s3://BUCKET/PREFIX ends with a space or a quote: remove it, or add a / if it belongs"
                + " to the prefix");
      }
      return new Bucket(path.substring(0, slash), path.substring(slash + 1));
    }

    /// Parses the value of `AWS_ENDPOINT_URL`.
    ///
    /// @throws IOException if it is no such URL
    public static URI endpoint(String text) throws IOException {
      try {
        var url = new URI(text);
        if (text.matches("https?://[^@]+") && url.getHost() != null) {
          return url;
        }
      } catch (URISyntaxException invalid) {
        // The message below covers this case, without the text, which may contain a password.
      }
      throw new IOException("AWS_ENDPOINT_URL must be http://HOST[:PORT] or https://HOST[:PORT]");
    }

    @Override
    public String toString() {
      String text = SCHEME + name + "/" + prefix;
      return text.substring(0, text.length() - 1);
    }
  }

  /// @param text a path, or `s3://BUCKET/PREFIX`
  /// @throws IllegalArgumentException if the text is no location; the message says why
  static Location parse(String text) {
    if (text.startsWith(Bucket.SCHEME)) {
      return Bucket.parse(text);
    }
    // A mistyped URL must not become a local directory, where nobody looks for the backups.
    if (text.matches("(?is)([a-z][a-z0-9+.-]*://|s3:/).*")) {
      throw new IllegalArgumentException(
          "expected a directory or s3://BUCKET/PREFIX; other URLs are not supported");
    }
    if (text.isBlank() || text.matches("(?is)[^a-z0-9./]+(s3:/|[a-z][a-z0-9+.-]*://).*")) {
      throw new IllegalArgumentException(
          "expected a directory or s3://BUCKET/PREFIX, without quotes or spaces around it");
    }
    // A directory that exists may hold backups, whatever its name is.
    String doubt = doubt(text, Directories.isOnWindows(Path.of("")));
    if (!doubt.isEmpty() && !Files.isDirectory(Path.of(text))) {
      throw new IllegalArgumentException(
          "expected a directory or s3://BUCKET/PREFIX, but the value "
              + doubt
              + "; if a directory of this name is meant, create it first");
    }
    return new Directory(Path.of(text));
  }

  /// Why a text is probably not the path that was meant; empty if it is a plain one.
  private static String doubt(String text, boolean isWindows) {
    var verbatim = Verbatim.doubt(text).filter(_ -> Verbatim.doubtOfNew(Path.of(text)).isPresent());
    if (verbatim.isPresent()) {
      return verbatim.get();
    }
    // On Windows, a drive letter and backslashes belong to a local path.
    String path = isWindows ? text.replace('\\', '/').replaceFirst("^[A-Za-z]:/", "/") : text;
    return path.matches("(?i)[^/]*[:\\\\].*|s3;?//.*|.*://.*|[^/]*\\.amazonaws\\.com(/.*)?")
        ? "looks like the address of another machine"
        : "";
  }

  /// Opens the location, without accessing it yet.
  default Destination open(Encryption encryption) {
    return open(encryption, ServerSideEncryption.DEFAULT);
  }

  /// @param atStore applies only to a bucket
  default Destination open(Encryption encryption, ServerSideEncryption atStore) {
    return open(encryption, atStore, 1);
  }

  /// @param timeoutDivisor divides the timeouts of a bucket
  default Destination open(
      Encryption encryption, ServerSideEncryption atStore, int timeoutDivisor) {
    return new EncryptingDestination(
        switch (this) {
          case Directory(var path) -> new DirectoryDestination(path);
          case Bucket bucket -> openBucket(bucket, atStore, timeoutDivisor);
        },
        encryption);
  }

  private static Destination openBucket(
      Bucket bucket, ServerSideEncryption atStore, int timeoutDivisor) {
    try {
      return BucketDestination.of(bucket, atStore, timeoutDivisor);
    } catch (NoClassDefFoundError embedded) {
      throw new IllegalArgumentException(
          bucket + " needs the libraries s3 and url-connection-client of software.amazon.awssdk",
          embedded);
    }
  }
}
