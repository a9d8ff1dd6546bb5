package sampo.cli.output;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import sampo.etcd.Etcd37;

/// Writes etcd's messages in the JSON format of etcdctl.
///
/// Fields have the names of the protocol, integers are numbers, bytes are in base64, and zero
/// values are omitted. The field of a `oneof` is in an object with the name of the `oneof`.
///
/// protobuf's own JSON format, which the gateway uses, writes 64-bit integers as strings. Scripts
/// for etcdctl expect numbers.
public final class Json {

  private Json() {}

  public static String of(Message message) {
    var text = new StringWriter();
    write(List.of(message).iterator(), text);
    return text.toString();
  }

  public static String list(List<? extends Message> messages) {
    return messages.stream().map(Json::of).collect(Collectors.joining(",", "[", "]"));
  }

  /// Writes one message, and holds only one chunk of it at a time.
  ///
  /// @param chunks have the fields in their order; only a repeated field is in several
  static void write(Iterator<? extends Message> chunks, Writer out) {
    try {
      object(chunks, new JsonWriter(out));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Go escapes three of the five characters that Gson escapes for HTML.
  public static String quoted(String text) {
    var quoted = new StringWriter();
    try {
      new JsonWriter(quoted).value(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return quoted
        .toString()
        .replace("<", "\\u003c")
        .replace(">", "\\u003e")
        .replace("&", "\\u0026");
  }

  private static void object(Iterator<? extends Message> chunks, JsonWriter json)
      throws IOException {
    json.beginObject();
    FieldDescriptor openArray = null;
    while (chunks.hasNext()) {
      for (var entry : Etcd37.of(chunks.next()).getAllFields().entrySet()) {
        var field = entry.getKey();
        if (openArray != null && !openArray.equals(field)) {
          json.endArray();
          openArray = null;
        }
        if (!field.isRepeated()) {
          single(field, entry.getValue(), json);
          continue;
        }
        if (openArray == null) {
          json.name(field.getName()).beginArray();
          openArray = field;
        }
        for (Object element : (List<?>) entry.getValue()) {
          value(field, element, json);
        }
      }
    }
    if (openArray != null) {
      json.endArray();
    }
    json.endObject();
  }

  private static void single(FieldDescriptor field, Object value, JsonWriter json)
      throws IOException {
    var oneof = field.getRealContainingOneof();
    if (oneof != null) {
      String name = oneof.getName();
      json.name(name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1)).beginObject();
    }
    value(field, value, json.name(field.getName()));
    if (oneof != null) {
      json.endObject();
    }
  }

  private static void value(FieldDescriptor field, Object value, JsonWriter json)
      throws IOException {
    switch (field.getType()) {
      case MESSAGE, GROUP -> object(List.of((Message) value).iterator(), json);
      case BYTES ->
          json.jsonValue(
              '"' + Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()) + '"');
      case STRING -> json.jsonValue(quoted((String) value));
      case ENUM -> json.value(((EnumValueDescriptor) value).getNumber());
      case UINT64, FIXED64 -> json.jsonValue(Long.toUnsignedString((Long) value));
      case UINT32, FIXED32 -> json.jsonValue(Integer.toUnsignedString((Integer) value));
      case INT32, INT64, SINT32, SINT64, SFIXED32, SFIXED64, BOOL, FLOAT, DOUBLE ->
          json.jsonValue(String.valueOf(value));
    }
  }
}
