package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.time.Instant;
import java.util.function.Function;

/// Reads the objects that Kubernetes stores in protobuf: 4 bytes of magic, then a `runtime.Unknown`
/// with the type and the object. Every object begins with its `ObjectMeta`, which is shown with the
/// names of its fields. The other fields differ by type, and have their numbers.
final class KubernetesObject {

  private static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");

  /// Deeper messages are shown as bytes.
  private static final int MAX_DEPTH = 12;

  private static final long MAX_EXACT = 1L << 53;

  private KubernetesObject() {}

  /// Returns the object; JSON's null if the value is none.
  static JsonElement read(ByteString value) {
    if (!value.startsWith(MAGIC)) {
      return JsonNull.INSTANCE;
    }
    try {
      var unknown = UnknownFieldSet.parseFrom(value.substring(MAGIC.size()));
      var type = UnknownFieldSet.parseFrom(bytes(unknown, 1));
      var object = UnknownFieldSet.parseFrom(bytes(unknown, 2));
      var json = new JsonObject();
      json.addProperty("apiVersion", text(type, 1));
      json.addProperty("kind", text(type, 2));
      json.add("metadata", metadata(UnknownFieldSet.parseFrom(bytes(object, 1))));
      object.asMap().keySet().stream()
          .filter(number -> number > 1)
          .sorted()
          .forEach(number -> json.add(name(number), field(object.getField(number), 1)));
      return json;
    } catch (InvalidProtocolBufferException other) {
      return JsonNull.INSTANCE;
    }
  }

  /// Most objects have their specification in field 2, and their status in field 3.
  private static String name(int number) {
    return switch (number) {
      case 2 -> "2 (spec or data)";
      case 3 -> "3 (status)";
      default -> Integer.toString(number);
    };
  }

  private static JsonObject metadata(UnknownFieldSet meta) throws InvalidProtocolBufferException {
    var json = new JsonObject();
    json.addProperty("name", text(meta, 1));
    json.addProperty("namespace", text(meta, 3));
    json.addProperty("uid", text(meta, 5));
    if (meta.hasField(8)) {
      var time = UnknownFieldSet.parseFrom(bytes(meta, 8)).getField(1).getVarintList();
      json.addProperty(
          "creationTimestamp", time.isEmpty() ? "" : Instant.ofEpochSecond(time.get(0)) + "");
    }
    json.add("labels", map(meta, 11));
    json.add("annotations", map(meta, 12));
    return json;
  }

  private static JsonObject map(UnknownFieldSet message, int field)
      throws InvalidProtocolBufferException {
    var json = new JsonObject();
    for (var entry : message.getField(field).getLengthDelimitedList()) {
      var pair = UnknownFieldSet.parseFrom(entry);
      json.addProperty(text(pair, 1), text(pair, 2));
    }
    return json;
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    var all = message.getField(field).getLengthDelimitedList();
    return all.isEmpty() ? ByteString.EMPTY : all.getLast();
  }

  private static String text(UnknownFieldSet message, int field) {
    return bytes(message, field).toStringUtf8();
  }

  private static JsonElement field(UnknownFieldSet.Field field, int depth) {
    var values = new JsonArray();
    field.getVarintList().stream().map(KubernetesObject::number).forEach(values::add);
    field.getFixed32List().forEach(values::add);
    field.getFixed64List().stream().map(KubernetesObject::number).forEach(values::add);
    Function<ByteString, JsonElement> read = bytes -> value(bytes, depth);
    field.getLengthDelimitedList().stream().map(read).forEach(values::add);
    return values.size() == 1 ? values.get(0) : values;
  }

  /// Browsers round larger numbers, but no text.
  private static JsonPrimitive number(long value) {
    return Math.abs(value) > MAX_EXACT
        ? new JsonPrimitive(Long.toString(value))
        : new JsonPrimitive(value);
  }

  /// Text, a message, or other bytes in base64: the encoding does not tell them apart.
  private static JsonElement value(ByteString bytes, int depth) {
    if (bytes.isValidUtf8() && bytes.toStringUtf8().chars().noneMatch(c -> c < ' ' && c != '\n')) {
      return new JsonPrimitive(bytes.toStringUtf8());
    }
    if (depth < MAX_DEPTH) {
      try {
        var message = UnknownFieldSet.parseFrom(bytes);
        var json = new JsonObject();
        message
            .asMap()
            .forEach((number, field) -> json.add(number.toString(), field(field, depth + 1)));
        return json;
      } catch (InvalidProtocolBufferException other) {
        return new JsonPrimitive(Bytes64.of(bytes));
      }
    }
    return new JsonPrimitive(Bytes64.of(bytes));
  }
}
