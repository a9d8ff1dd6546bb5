package sampo.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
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
  static List<String> secrets(byte[] content, SecretsInUse inUse) {
    var all = readings(content);
    var lines = lines(text(content));
    var secrets = SecretLines.secrets(lines);
    if (secrets.equals(lines)) {
      return all;
    }
    var kept = inUse.among(all);
    return all.stream().filter(line -> secrets.contains(line) || kept.contains(line)).toList();
  }

  /// The numbers of the lines, from 1, that are used although they may be text. Of several
  /// passphrases, each may be a sentence about the other.
  static List<Integer> textLines(byte[] content, List<String> used) {
    var secrets = SecretLines.secrets(lines(text(content)));
    var trusted =
        secrets.stream().filter(line -> secrets.size() == 1 || SecretLines.isRandom(line)).toList();
    var lines = text(content).lines().map(String::strip).toList();
    // The zeros of UTF-16 make a short line long enough for a release.
    var bare = used.stream().map(SecretFile::bare).toList();
    return IntStream.range(0, lines.size())
        .filter(i -> !lines.get(i).isEmpty() && !trusted.contains(lines.get(i)))
        .filter(i -> bare.contains(bare(lines.get(i))))
        .mapToObj(i -> i + 1)
        .toList();
  }

  /// The first line, unless it is in use or too short for a secret of any release.
  static List<String> skippedFirstLine(byte[] content, List<String> used) {
    return meant(content).stream()
        .limit(1)
        .filter(line -> isLongEnough(line) && !used.contains(line))
        .toList();
  }

  /// A line without the byte order marks and the zeros that a reading as UTF-8 leaves.
  static String bare(String line) {
    return line.replaceAll("^\uFFFD+|[\0\uFEFF]", "").strip();
  }

  /// All lines of a file, in each reading.
  private static List<String> readings(byte[] content) {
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

  /// The lines as their author meant them, which are the same for all encodings of a file.
  static List<String> meant(byte[] content) {
    var meant = lines(text(content));
    return readings(content).containsAll(meant) ? meant : readings(content);
  }

  /// Whether the shown keys differ from those of the same file in plain UTF-8.
  static boolean changesKeys(byte[] content, List<String> used) {
    return !lines(text(content)).containsAll(used);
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

  static List<String> lines(String text) {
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
