package sampo.backup.destination;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;

/// A prefix in a bucket of an S3-compatible store as a [Destination]. S3 makes an object visible
/// and durable when the request that completes it succeeds.
final class BucketDestination implements Destination {

  private final Location.Bucket bucket;
  private final BucketClient client;

  BucketDestination(Location.Bucket bucket, BucketSettings settings) {
    this.bucket = bucket;
    this.client = new BucketClient(bucket, settings);
  }

  /// @throws NoClassDefFoundError in an application that embeds a member without the SDK
  static Destination of(
      Location.Bucket bucket, ServerSideEncryption encryption, int timeoutDivisor) {
    var _ = List.of(S3Client.class, UrlConnectionHttpClient.class);
    return new BucketDestination(
        bucket,
        new BucketSettings(
            System.getenv(), BucketSettings.TIMEOUT.dividedBy(timeoutDivisor), encryption));
  }

  @Override
  public List<Entry> list(String prefix) throws IOException {
    return list(prefix, "/", "", Integer.MAX_VALUE);
  }

  @Override
  public List<Entry> listAll(String prefix) throws IOException {
    return listAfter(prefix, "", Integer.MAX_VALUE);
  }

  @Override
  public List<Entry> listAfter(String prefix, String after, int enough) throws IOException {
    return list(prefix, null, after, enough);
  }

  private List<Entry> list(String prefix, @Nullable String delimiter, String after, int enough)
      throws IOException {
    var request =
        ListObjectsV2Request.builder()
            .bucket(bucket.name())
            .prefix(client.key(prefix))
            .startAfter(after.isEmpty() ? null : client.key(after))
            .delimiter(delimiter);
    var entries = new ArrayList<Entry>();
    while (true) {
      var page = client.send("list", prefix, 0, s3 -> s3.listObjectsV2(request.build()));
      for (var object : page.contents()) {
        String name = object.key().substring(bucket.prefix().length());
        // Some tools create an empty object for each directory, and some stores, such as that of
        // rclone, ignore a start-after that is no key.
        if (!object.key().endsWith("/") && name.compareTo(after) > 0) {
          entries.add(new Entry(name, object.size(), object.lastModified()));
        }
      }
      if (!Boolean.TRUE.equals(page.isTruncated()) || entries.size() >= enough) {
        entries.sort(Comparator.comparing(Entry::name));
        return entries;
      }
      if (page.nextContinuationToken() == null) {
        throw new AccessFailure(
            AccessFailure.Kind.MISCONFIGURED,
            client.cannot("list", prefix, "the store lacks ListObjectsV2"));
      }
      request.continuationToken(page.nextContinuationToken());
    }
  }

  @Override
  public InputStream read(String name) throws IOException {
    return new BucketDownload(client, name);
  }

  @Override
  public Optional<Path> inPlace(String name) {
    return Optional.empty();
  }

  @Override
  public Upload create(String name, long expectedBytes) {
    return new BucketUpload(client, name, expectedBytes);
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      var _ =
          client.send(
              "delete",
              name,
              0,
              s3 -> s3.deleteObject(it -> it.bucket(bucket.name()).key(client.key(name))));
    } catch (NoSuchFileException absent) {
      // S3 reports success for a missing object, but some compatible stores do not.
    }
  }

  /// Some stores and policies do not allow these requests, which must not prevent a backup.
  @Override
  public void discardUnfinished(String prefix) throws IOException {
    String start = client.key(prefix);
    try {
      var unfinished =
          client.send(
              "list the uploads of",
              prefix,
              0,
              s3 -> s3.listMultipartUploads(it -> it.bucket(bucket.name()).prefix(start)));
      for (var upload : unfinished.uploads()) {
        if (upload.key().startsWith(start) && upload.key().indexOf('/', start.length()) < 0) {
          String name = upload.key().substring(bucket.prefix().length());
          BucketUpload.abort(client, name, upload.uploadId());
        }
      }
    } catch (InterruptedIOException stopped) {
      throw stopped;
    } catch (IOException failure) {
      LoggerFactory.getLogger(BucketDestination.class).debug("unfinished uploads stay", failure);
    }
  }

  @Override
  public void close() {
    client.close();
  }

  @Override
  public String toString() {
    return bucket.toString();
  }
}
