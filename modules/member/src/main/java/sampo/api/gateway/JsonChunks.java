package sampo.api.gateway;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.regex.Pattern;
import sampo.service.request.LargeRead;
import sampo.service.request.Pump;
import sampo.state.mvcc.read.KeyValueSource;

/// Writes a large response as JSON in chunks, to the same text as [Json#write] would at once.
final class JsonChunks implements Pump.Source<ByteBuf> {

  /// A [sampo.etcd.Omitted] mark. Keys and values are in base64, so they cannot look like one.
  private static final Pattern MARK = Pattern.compile("\\{\"version\":\"-\\d+\"}");

  /// The text before, between and after the marks.
  private final ArrayDeque<String> texts;

  private final ArrayDeque<KeyValueSource> omitted;
  private final Runnable close;
  private boolean isInList;
  private String separator = "";

  /// @param omitted the key-values for the marks in the outline, in their order
  /// @param close called once no more chunks are needed
  JsonChunks(Message outline, List<KeyValueSource> omitted, Runnable close) {
    this.texts = new ArrayDeque<>(List.of(MARK.split(Json.print(outline), -1)));
    this.omitted = new ArrayDeque<>(omitted);
    this.close = close;
  }

  @Override
  public List<ByteBuf> next() {
    var chunk = new StringBuilder();
    while (!texts.isEmpty() && chunk.length() < LargeRead.CHUNK_BYTES) {
      var next = isInList ? omitted.element().next() : null;
      if (next != null) {
        chunk.append(separator).append(Json.print(next));
        separator = ",";
        continue;
      }
      if (isInList) {
        omitted.remove();
      }
      chunk.append(texts.remove());
      isInList = true;
      separator = "";
    }
    return chunk.isEmpty()
        ? List.of()
        : List.of(Unpooled.wrappedBuffer(chunk.toString().getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public void close() {
    close.run();
  }
}
