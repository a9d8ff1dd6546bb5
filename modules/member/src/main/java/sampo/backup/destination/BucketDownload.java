package sampo.backup.destination;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import sampo.backup.destination.AccessFailure.Kind;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/// Reads an object. After a broken connection it continues at the same position of the same
/// version, so a long restore does not begin again. It never ends early without an exception.
final class BucketDownload extends InputStream {

  private static final int BUFFER_BYTES = 256 << 10;

  private final BucketClient client;
  private final String name;
  private final GetObjectResponse object;
  private final byte[] buffer;

  /// The bytes of the buffer from `next` to `end` are unread.
  private int next;

  private int end;
  private long received;

  /// Null after it broke.
  private @Nullable ResponseInputStream<GetObjectResponse> body;

  BucketDownload(BucketClient client, String name) throws IOException {
    this.client = client;
    this.name = name;
    this.body = get(GetObjectRequest.builder());
    this.object = body.response();
    if (object.contentLength() == null) {
      body.abort();
      throw new AccessFailure(
          Kind.MISCONFIGURED, client.cannot("read", name, "the response has no Content-Length"));
    }
    this.buffer = new byte[(int) Math.min(BUFFER_BYTES, object.contentLength())];
  }

  private ResponseInputStream<GetObjectResponse> get(GetObjectRequest.Builder request)
      throws IOException {
    request.bucket(client.bucket()).key(client.key(name));
    return client.sendWithRetries("read", name, 0, s3 -> s3.getObject(request.build()));
  }

  @Override
  public int read() throws IOException {
    return hasMore() ? buffer[next++] & 0xff : -1;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (length > 0 && !hasMore()) {
      return -1;
    }
    int count = Math.min(length, end - next);
    System.arraycopy(buffer, next, bytes, offset, count);
    next += count;
    return count;
  }

  private boolean hasMore() throws IOException {
    if (next < end) {
      return true;
    }
    for (var retries = client.retries(); next == end && received < object.contentLength(); ) {
      var from = body == null ? resume() : body;
      try {
        fill(from);
      } catch (IOException broken) {
        from.abort();
        body = null;
        retries.awaitAfter(broken);
      }
    }
    return next < end;
  }

  private void fill(InputStream from) throws IOException {
    int count = client.receive(name, () -> from.read(buffer));
    if (count <= 0) {
      throw new AccessFailure(
          Kind.UNAVAILABLE,
          client.cannot("read", name, "the connection ended after " + received + " bytes"));
    }
    next = 0;
    end = count;
    received += count;
  }

  private ResponseInputStream<GetObjectResponse> resume() throws IOException {
    var rest = get(GetObjectRequest.builder().range("bytes=" + received + "-"));
    var response = rest.response();
    if (!Objects.equals(response.eTag(), object.eTag())
        || !Objects.equals(response.contentLength(), object.contentLength() - received)) {
      rest.abort();
      throw new AccessFailure(
          Kind.UNAVAILABLE, client.cannot("read", name, "it was replaced while it was read"));
    }
    body = rest;
    return rest;
  }

  /// Closing a body would read its rest, to keep the connection.
  @Override
  public void close() throws IOException {
    if (body != null && received < object.contentLength()) {
      body.abort();
    } else if (body != null) {
      body.close();
    }
    body = null;
  }
}
