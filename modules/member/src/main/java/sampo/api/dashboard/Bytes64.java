package sampo.api.dashboard;

import com.google.protobuf.ByteString;
import java.util.Base64;
import sampo.api.http.Request;

/// Keys and values in requests and responses. They may be any bytes, so they are in base64.
final class Bytes64 {

  private Bytes64() {}

  static String of(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /// @throws IllegalArgumentException if the text is no base64
  static ByteString parse(String text) {
    return ByteString.copyFrom(Base64.getDecoder().decode(text));
  }

  /// The bytes in a parameter of the query; empty if there is none.
  ///
  /// @throws IllegalArgumentException if the text is no base64
  static ByteString of(Request request, String parameter) {
    return parse(request.first(parameter));
  }
}
