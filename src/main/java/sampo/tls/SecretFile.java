package sampo.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import sampo.util.text.TextDecoder;

/// The lines of a `--peer-secret-file`, however an editor has saved it.
///
/// Release 0.1.0 reads each file as plain UTF-8, so that a byte order mark and the zeros of UTF-16
/// are part of its secret. Its members and applications accept no other keys. Therefore a process
/// with such a file shows the keys of that reading, and each member accepts the keys of all
/// readings of its secrets ([#spellings]).
final class SecretFile {

  /// The least length of a secret: 128 random bits, written in hexadecimal.
  static final int MIN_CHARACTERS = 32;

  /// The begin of a line with the secret of applications. Two numbers in hexadecimal follow: the
  /// private key of applications, and the public key of members.
  static final String APPLICATION = "application:";

  private SecretFile() {}

  /// The secrets of a file, first the one whose keys are shown.
  static List<String> secrets(byte[] content) {
    var meant = lines(text(content));
    var plain = lines(new String(content, UTF_8));
    boolean worksAsPlain =
        plain.stream().allMatch(SecretFile::isLongEnough)
            && meant.stream().noneMatch(line -> line.startsWith(APPLICATION));
    return worksAsPlain
        ? Stream.concat(plain.stream(), meant.stream().filter(SecretFile::isLongEnough))
            .distinct()
            .toList()
        : meant;
  }

  /// The secrets as their author meant them, which are the same for all encodings of a file.
  static List<String> meant(byte[] content) {
    var meant = lines(text(content));
    return secrets(content).containsAll(meant) ? meant : secrets(content);
  }

  /// Whether the shown keys differ from those of the same file in plain UTF-8.
  static boolean changesKeys(byte[] content) {
    return !secrets(content).equals(secrets(text(content).getBytes(UTF_8)));
  }

  /// The secrets whose keys a process may show if its file begins with this one.
  ///
  /// Invariant: each contains all characters of the secret. So only ASCII has spellings for UTF-16:
  /// other characters get lost when their bytes are read as UTF-8.
  static List<String> spellings(String secret) {
    var all = new ArrayList<String>();
    for (String marked : List.of(secret, '\uFEFF' + secret)) {
      all.add(marked);
      if (US_ASCII.newEncoder().canEncode(secret)) {
        String bigEndian = new String(marked.getBytes(UTF_16BE), UTF_8);
        all.add(new String(marked.getBytes(UTF_16LE), UTF_8));
        all.add(bigEndian);
        all.add(bigEndian + '\0'); // with the first byte of a line break
      }
    }
    return all;
  }

  static boolean isLongEnough(String secret) {
    return secret.length() >= MIN_CHARACTERS;
  }

  private static List<String> lines(String text) {
    return text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
  }

  /// A secret may also consist of random bytes, which are no text.
  private static String text(byte[] content) {
    try {
      return TextDecoder.decode(content);
    } catch (TextDecoder.WrongEncoding bytes) {
      return new String(content, UTF_8);
    }
  }
}
