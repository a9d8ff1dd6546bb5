package sampo.api.gateway;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Reads one protobuf message from JSON, in one pass over the text. The rules are those of
/// protobuf's JSON format (https://protobuf.dev/programming-guides/json/).
///
/// The cost is proportional to the length of the text, whatever the text contains. protobuf's own
/// parser does not have this property: it computes a number of 400,000 digits for seconds before it
/// refuses it. Memory is bounded by the number of elements.
final class JsonDecoder {

  /// The longest text of a number. No integer of 64 bits needs more, except with useless zeros.
  private static final int MAX_NUMBER_CHARS = 64;

  /// The digits of the largest integer of 64 bits.
  private static final int MAX_DIGITS = 20;

  /// The maximum number of elements in all lists of a request together. An element of three
  /// characters becomes an object of some hundred bytes.
  private static final int MAX_ELEMENTS = 100_000;

  /// The maximum depth of nested messages, as in protobuf's binary format.
  private static final int MAX_DEPTH = 100;

  private static final int MAX_ERROR_CHARS = 200;

  private static final int BITS_32 = 32;
  private static final int BITS_64 = 64;

  /// The fields of each message type, by their names in the proto file and in camel case.
  private static final Map<Descriptor, Map<String, FieldDescriptor>> FIELDS =
      new ConcurrentHashMap<>();

  private final JsonReader in;
  private int elements;
  private int depth;

  private JsonDecoder(byte[] json) {
    in =
        new JsonReader(
            new InputStreamReader(new ByteArrayInputStream(json), StandardCharsets.UTF_8));
    in.setStrictness(Strictness.STRICT);
  }

  /// Reads a message into a builder.
  ///
  /// @throws InvalidProtocolBufferException if the text is malformed; its message is meant for the
  ///   client
  static void read(byte[] json, Message.Builder message) throws InvalidProtocolBufferException {
    var decoder = new JsonDecoder(json);
    try {
      decoder.readMessage(message);
    } catch (InvalidProtocolBufferException refused) {
      throw refused;
    } catch (IOException | IllegalStateException | IllegalArgumentException malformed) {
      throw new InvalidProtocolBufferException("invalid JSON: " + firstLine(malformed));
    }
  }

  /// Gson's messages end with a line that refers to its own documentation, and may quote the text.
  private static String firstLine(Exception malformed) {
    var line = String.valueOf(malformed.getMessage()).lines().findFirst().orElse("");
    return line.length() > MAX_ERROR_CHARS ? line.substring(0, MAX_ERROR_CHARS) + "..." : line;
  }

  private void readMessage(Message.Builder message) throws IOException {
    if (++depth > MAX_DEPTH) {
      throw refused("messages are nested more than " + MAX_DEPTH + " deep");
    }
    var fields = FIELDS.computeIfAbsent(message.getDescriptorForType(), JsonDecoder::fields);
    in.beginObject();
    while (in.hasNext()) {
      var field = fields.get(in.nextName());
      if (field == null || in.peek() == JsonToken.NULL) {
        in.skipValue();
      } else {
        readField(field, message);
      }
    }
    in.endObject();
    depth--;
  }

  private static Map<String, FieldDescriptor> fields(Descriptor type) {
    var fields = new HashMap<String, FieldDescriptor>();
    for (var field : type.getFields()) {
      fields.put(field.getName(), field);
      fields.put(field.getJsonName(), field);
    }
    return Map.copyOf(fields);
  }

  private void readField(FieldDescriptor field, Message.Builder message) throws IOException {
    if (isSet(field, message)) {
      throw refused("this field, or another one of the same choice, is there twice");
    }
    if (field.isRepeated()) {
      readList(field, message);
      return;
    }
    var value = value(field, message);
    if (value != null) {
      message.setField(field, value);
    }
  }

  private static boolean isSet(FieldDescriptor field, Message.Builder message) {
    if (field.isRepeated()) {
      return message.getRepeatedFieldCount(field) > 0;
    }
    var choice = field.getContainingOneof();
    return choice == null ? message.hasField(field) : message.hasOneof(choice);
  }

  private void readList(FieldDescriptor field, Message.Builder message) throws IOException {
    in.beginArray();
    while (in.hasNext()) {
      if (++elements > MAX_ELEMENTS) {
        throw refused("the request has more than " + MAX_ELEMENTS + " elements");
      }
      var value = value(field, message);
      if (value != null) {
        message.addRepeatedField(field, value);
      }
    }
    in.endArray();
  }

  /// Reads the value of a field. Null for the name of an enum value that this version does not
  /// know; such a field counts as absent.
  private @Nullable Object value(FieldDescriptor field, Message.Builder message)
      throws IOException {
    return switch (field.getType()) {
      case MESSAGE -> {
        var nested = message.newBuilderForField(field);
        readMessage(nested);
        yield nested.build();
      }
      case STRING -> string();
      case BYTES -> bytes();
      case BOOL -> in.peek() == JsonToken.STRING ? bool(in.nextString()) : in.nextBoolean();
      case ENUM -> enumValue(field);
      case INT32, SINT32, SFIXED32 -> signed(BITS_32).intValue();
      case INT64, SINT64, SFIXED64 -> signed(BITS_64).longValue();
      case UINT32, FIXED32 -> unsigned(BITS_32).intValue();
      case UINT64, FIXED64 -> unsigned(BITS_64).longValue();
      case FLOAT, DOUBLE, GROUP ->
          throw new IllegalStateException("no request of etcd's API has the type of " + field);
    };
  }

  private String string() throws IOException {
    if (in.peek() != JsonToken.STRING) {
      throw refused("a string is expected");
    }
    return in.nextString();
  }

  /// Bytes are base64 of either alphabet, with or without padding. Line ends do not count, as in
  /// Go.
  private ByteString bytes() throws IOException {
    var text = string().replace("\n", "").replace("\r", "");
    boolean forUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    try {
      var decoder = forUrls ? Base64.getUrlDecoder() : Base64.getDecoder();
      return ByteString.copyFrom(decoder.decode(text));
    } catch (IllegalArgumentException malformed) {
      throw refused("invalid base64: " + malformed.getMessage());
    }
  }

  private boolean bool(String text) throws InvalidProtocolBufferException {
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> throw refused("true or false is expected");
    };
  }

  private @Nullable EnumValueDescriptor enumValue(FieldDescriptor field) throws IOException {
    var type = field.getEnumType();
    if (in.peek() == JsonToken.NUMBER) {
      return type.findValueByNumberCreatingIfUnknown(signed(BITS_32).intValue());
    }
    return type.findValueByName(string());
  }

  private BigInteger signed(int bits) throws IOException {
    var number = integer();
    if (number.bitLength() >= bits) {
      throw refused("the number is out of range");
    }
    return number;
  }

  private BigInteger unsigned(int bits) throws IOException {
    var number = integer();
    if (number.signum() < 0 || number.bitLength() > bits) {
      throw refused("the number is out of range");
    }
    return number;
  }

  /// Reads an integer, which may be a string and have an exponent. The number of its digits is
  /// known before they are computed, because `1e999999999` has a billion.
  private BigInteger integer() throws IOException {
    var text = in.nextString();
    if (text.length() > MAX_NUMBER_CHARS) {
      throw refused("the number has more than " + MAX_NUMBER_CHARS + " characters");
    }
    try {
      var number = new BigDecimal(text);
      long digits = (long) number.precision() - number.scale();
      if (number.signum() == 0) {
        return BigInteger.ZERO;
      }
      if (digits > 0 && digits <= MAX_DIGITS) {
        return number.toBigIntegerExact();
      }
    } catch (ArithmeticException | NumberFormatException notAnInteger) {
      throw refused("an integer is expected");
    }
    throw refused("the number is no integer of 64 bits");
  }

  private InvalidProtocolBufferException refused(String reason) {
    return new InvalidProtocolBufferException("invalid request at " + in.getPath() + ": " + reason);
  }
}
