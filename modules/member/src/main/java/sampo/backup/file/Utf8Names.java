package sampo.backup.file;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import sampo.etcd.authpb.User;

/// Converts the names of users and roles to UTF-8. etcd up to 3.6 stores any bytes as a name, which
/// Protobuf for Java cannot parse. Each byte that is not UTF-8 becomes `\xNN`.
final class Utf8Names {

  /// The fields with names. A role has its name in the same field as a user, and no field 3.
  private static final List<Integer> FIELDS =
      List.of(User.NAME_FIELD_NUMBER, User.ROLES_FIELD_NUMBER);

  private Utf8Names() {}

  /// An encoded user or role with valid names; the same object if they are valid.
  static ByteString inMessage(ByteString encoded) throws InvalidProtocolBufferException {
    var message = UnknownFieldSet.parseFrom(encoded);
    var converted = message.toBuilder();
    boolean changed = false;
    for (int number : FIELDS) {
      List<ByteString> names = message.getField(number).getLengthDelimitedList();
      if (!names.stream().allMatch(ByteString::isValidUtf8)) {
        var field = UnknownFieldSet.Field.newBuilder();
        names.stream()
            .map(Utf8Names::of)
            .sorted() // as the roles of a user must be
            .forEach(name -> field.addLengthDelimited(ByteString.copyFromUtf8(name)));
        converted.addField(number, field.build());
        changed = true;
      }
    }
    return changed ? converted.build().toByteString() : encoded;
  }

  static String of(ByteString name) {
    ByteBuffer in = name.asReadOnlyByteBuffer();
    var out = CharBuffer.allocate("\\xNN".length() * name.size());
    var decoder = StandardCharsets.UTF_8.newDecoder();
    while (decoder.decode(in, out, true).isError()) {
      out.put("\\x%02x".formatted(in.get()));
    }
    return out.flip().toString();
  }
}
