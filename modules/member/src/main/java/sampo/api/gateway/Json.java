package sampo.api.gateway;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sampo.etcd.Etcd37;

/// Converts protobuf messages from and to JSON as etcd's gateway does: fields have their names in
/// the proto files, 64-bit integers and bytes are strings, and fields with default values are
/// omitted.
final class Json {

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
  private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

  private Json() {}

  /// Reads a message. An empty text is an empty message.
  ///
  /// @throws InvalidProtocolBufferException if the text is malformed; its message is meant for the
  ///   client
  static <M extends Message> M read(byte[] json, M empty) throws InvalidProtocolBufferException {
    if (isBlank(json)) {
      return empty;
    }
    var message = empty.newBuilderForType();
    JsonDecoder.read(json, message);
    @SuppressWarnings("unchecked") // a builder builds messages of its own type
    M read = (M) message.build();
    return read;
  }

  private static boolean isBlank(byte[] text) {
    for (byte each : text) {
      if (each < 0 || each > ' ') {
        return false;
      }
    }
    return true;
  }

  /// Writes a message into buffers that grow without being copied.
  static ByteBuf write(Message message) {
    var text = Unpooled.compositeBuffer(Integer.MAX_VALUE);
    try (var writer =
        new OutputStreamWriter(new ByteBufOutputStream(text), StandardCharsets.UTF_8)) {
      PRINTER.appendTo(Etcd37.of(message), new Unescaped(writer));
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
    return text;
  }

  /// A response of a stream, as one line.
  static byte[] result(Message message) {
    return ("{\"result\":" + print(message) + "}\n").getBytes(StandardCharsets.UTF_8);
  }

  /// The error object of etcd 3.6, with the additional field `error` for clients of etcd 3.4 and
  /// 3.5.
  static byte[] failure(Status status) {
    var error = new JsonObject();
    error.addProperty("error", text(status));
    addStatus(error, status);
    return GSON.toJson(error).getBytes(StandardCharsets.UTF_8);
  }

  /// The error that ends a stream, as one line. It has the fields of etcd 3.6 and those of earlier
  /// versions.
  static byte[] failureLine(Status status) {
    var http = HttpCodes.of(status.getCode());
    var error = new JsonObject();
    error.addProperty("grpc_code", status.getCode().value());
    error.addProperty("http_code", http.code());
    error.addProperty("http_status", http.reasonPhrase());
    addStatus(error, status);
    var line = new JsonObject();
    line.add("error", error);
    return (GSON.toJson(line) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  private static void addStatus(JsonObject error, Status status) {
    error.addProperty("code", status.getCode().value());
    error.addProperty("message", text(status));
    error.add("details", new JsonArray());
  }

  private static String text(Status status) {
    var description = status.getDescription();
    return description == null ? status.getCode().name() : description;
  }

  /// Writes the characters as they are that the printer escapes for web pages, such as `<`, because
  /// etcd does so. The printer passes each string as a whole.
  private record Unescaped(Appendable out) implements Appendable {

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u00(26|27|3c|3d|3e)|.)");
    private static final int HEXADECIMAL = 16;

    @Override
    public Appendable append(CharSequence text) throws IOException {
      var string = text.toString();
      out.append(string.contains("\\u00") ? unescape(string) : string);
      return this;
    }

    private static String unescape(String text) {
      return ESCAPE
          .matcher(text)
          .replaceAll(escape -> {
            var code = escape.group(1);
            return Matcher.quoteReplacement(
                code == null
                    ? escape.group()
                    : Character.toString(Integer.parseInt(code, HEXADECIMAL)));
          });
    }

    @Override
    public Appendable append(CharSequence text, int start, int end) throws IOException {
      return append(text.subSequence(start, end));
    }

    @Override
    public Appendable append(char one) throws IOException {
      out.append(one);
      return this;
    }
  }

  static String print(Message message) {
    try {
      var text = new StringBuilder();
      PRINTER.appendTo(Etcd37.of(message), new Unescaped(text));
      return text.toString();
    } catch (IOException impossible) {
      // Only a protobuf `Any` of an unknown type cannot be printed, and etcd's messages have none.
      throw new IllegalStateException(impossible);
    }
  }
}
