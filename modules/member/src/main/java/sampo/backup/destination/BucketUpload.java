package sampo.backup.destination;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.backup.destination.AccessFailure.Kind;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/// Writes an object with one chunk in memory, and nothing on the disk.
///
/// An object of one chunk takes one request. A larger one is a multipart upload, so it can exceed
/// the 5 GB of a request, and a retry sends only one chunk again. The store verifies the MD5 of
/// each chunk.
///
/// Once a multipart upload has begun, its requests wait for an unavailable store, because a new
/// attempt would have to send everything again. A first request fails at once, and its caller
/// reports that and retries.
final class BucketUpload extends Upload {

  /// With the 10,000 chunks that S3 allows, this size suffices for 78 GiB.
  static final int MIN_CHUNK_BYTES = 8 << 20;

  private static final int MAX_CHUNK_BYTES = 512 << 20;

  /// Half of the limit, so that an object may have twice the expected size.
  private static final int PLANNED_CHUNKS = 5_000;

  /// A store is assumed to join chunks this many times faster than it receives them.
  private static final int JOIN_SPEEDUP = 100;

  private final BucketClient client;
  private final String name;
  private final int chunkBytes;
  private final List<CompletedPart> sent = new ArrayList<>();
  private byte[] chunk = new byte[0];
  private int filled;
  private long sentBytes;

  /// The multipart upload in progress.
  private @Nullable String uploadId;

  BucketUpload(BucketClient client, String name, long expectedBytes) {
    this.client = client;
    this.name = name;
    this.chunkBytes = Math.clamp(expectedBytes / PLANNED_CHUNKS, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES);
  }

  @Override
  protected void append(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      if (filled == chunkBytes) {
        sendChunk();
      }
      int count = Math.min(length - done, chunkBytes - filled);
      if (filled + count > chunk.length) {
        chunk = Arrays.copyOf(chunk, Math.clamp(2L * chunk.length, filled + count, chunkBytes));
      }
      System.arraycopy(bytes, offset + done, chunk, filled, count);
      filled += count;
      done += count;
    }
  }

  private void sendChunk() throws IOException {
    if (uploadId == null) {
      var begin =
          CreateMultipartUploadRequest.builder()
              .bucket(client.bucket())
              .key(client.key(name))
              .serverSideEncryption(client.encryption().algorithm())
              .ssekmsKeyId(client.encryption().kmsKey())
              .build();
      uploadId = client.send("write", name, 0, s3 -> s3.createMultipartUpload(begin)).uploadId();
    }
    var request =
        UploadPartRequest.builder()
            .bucket(client.bucket())
            .key(client.key(name))
            .uploadId(uploadId)
            .partNumber(sent.size() + 1)
            .contentMD5(md5())
            .build();
    var body = body();
    String tag =
        client.sendWithRetries("write", name, filled, s3 -> s3.uploadPart(request, body)).eTag();
    sent.add(CompletedPart.builder().partNumber(request.partNumber()).eTag(tag).build());
    sentBytes += filled;
    filled = 0;
  }

  @Override
  protected void complete() throws IOException {
    if (uploadId == null) {
      var request =
          PutObjectRequest.builder()
              .bucket(client.bucket())
              .key(client.key(name))
              .contentMD5(md5())
              .serverSideEncryption(client.encryption().algorithm())
              .ssekmsKeyId(client.encryption().kmsKey())
              .build();
      var body = body();
      var _ = client.send("write", name, filled, s3 -> s3.putObject(request, body));
      return;
    }
    sendChunk();
    join();
    uploadId = null;
  }

  /// Completes the multipart upload. If the response is lost or late, the store may still succeed,
  /// and then rejects a retry. So after such a failure, a new object of the right size is success.
  private void join() throws IOException {
    var request =
        CompleteMultipartUploadRequest.builder()
            .bucket(client.bucket())
            .key(client.key(name))
            .uploadId(uploadId)
            .multipartUpload(it -> it.parts(sent))
            .build();
    Optional<List<S3Object>> before = listed();
    for (var retries = client.retries(); ; ) {
      try {
        var _ =
            client.send(
                "write", name, sentBytes / JOIN_SPEEDUP, s3 -> s3.completeMultipartUpload(request));
        return;
      } catch (AccessFailure | BucketClient.NoSuchUpload failure) {
        if (before.isPresent() && hasReplaced(before.get())) {
          return;
        }
        // Some stores forget the upload before they show the object.
        retries.awaitAfter(
            failure instanceof BucketClient.NoSuchUpload && before.isPresent()
                ? new AccessFailure(Kind.UNAVAILABLE, String.valueOf(failure.getMessage()))
                : failure);
      }
    }
  }

  private boolean hasReplaced(List<S3Object> before) throws IOException {
    return listed().orElse(List.of()).stream()
        .anyMatch(object -> object.size() == sentBytes && !before.contains(object));
  }

  /// The object of this name, or none; empty if the store rejects the listing. Unlike a HEAD
  /// request, a listing needs no permission to read.
  private Optional<List<S3Object>> listed() throws IOException {
    String key = client.key(name);
    try {
      var page =
          client.sendWithRetries(
              "write",
              name,
              0,
              s3 -> s3.listObjectsV2(it -> it.bucket(client.bucket()).prefix(key).delimiter("/")));
      return Optional.of(page.contents().stream().filter(it -> it.key().equals(key)).toList());
    } catch (AccessFailure failure) {
      if (failure.kind() == Kind.UNAVAILABLE) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  /// The chunk, without the copy that `RequestBody.fromBytes` makes.
  private RequestBody body() {
    byte[] bytes = chunk;
    int length = filled;
    return RequestBody.fromContentProvider(
        () -> new ByteArrayInputStream(bytes, 0, length), length, "application/octet-stream");
  }

  private String md5() {
    try {
      var digest = MessageDigest.getInstance("MD5");
      digest.update(chunk, 0, filled);
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing);
    }
  }

  /// If the abort fails, [Destination#discardUnfinished] removes the chunks later.
  @Override
  protected void release() throws IOException {
    String unfinished = uploadId;
    uploadId = null;
    if (unfinished != null) {
      abort(client, name, unfinished);
    }
  }

  static void abort(BucketClient client, String name, String uploadId) throws IOException {
    var _ =
        client.send(
            "abort the upload of",
            name,
            0,
            s3 ->
                s3.abortMultipartUpload(
                    it -> it.bucket(client.bucket()).key(client.key(name)).uploadId(uploadId)));
  }
}
