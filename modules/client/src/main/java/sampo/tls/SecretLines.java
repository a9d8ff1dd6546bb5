package sampo.tls;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Tells secrets from the text that people and templates put around them.
///
/// No rule tells a passphrase from a sentence in any language. So words count as a secret only in a
/// file without a random line. A secret with a comment behind it counts as a whole line: that is no
/// easier to guess, and keeps its released keys.
///
/// - 32 or more random characters without a space are a secret, even if they were meant as a
///   checksum. With a comment behind them, editing that comment needs a rotation.
/// - A comment, a ruler, a notice such as "managed by", and PEM are skipped.
/// - Other text, such as words, a URL or a labelled checksum, is skipped if the file has a random
///   secret. Otherwise it is a passphrase, if it has at least 32 characters.
public final class SecretLines {

  private enum Kind {
    RANDOM,
    WORDS,
    COMMENT
  }

  private static final Pattern MARKER =
      Pattern.compile("^(?:[#;%!*]|//|/\\*|<!--|--|==|::|\\{[{#%]|\\$\\{|REM\\s)");
  private static final Pattern TRAILING = Pattern.compile("\\s(?:#+|;+|//|/\\*|<!--)\\s");
  private static final Pattern NOTICE =
      Pattern.compile(
          "(?i)(?:managed|generated|maintained|controlled)[ _-](?:by|with|via)|ansible[ _-]managed"
              + "|(?:do[ _-]not|don't)[ _-](?:edit|modify|change)|this[ _-]file|be overwritten"
              + "|auto-?generated|automatically generated|configuration management");
  private static final Pattern RULER = Pattern.compile("[^\\p{L}\\p{N}]*");
  private static final int RULER_SYMBOLS = 5;

  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]+=*");
  private static final Pattern HEXADECIMAL = Pattern.compile("[\\p{XDigit}: -]+");
  private static final Pattern TOKEN = Pattern.compile("\\p{Graph}+");
  private static final Pattern BINARY = Pattern.compile("[\\x01-\\x08\\x0e-\\x19]");
  private static final Pattern NAME = Pattern.compile("(?:[A-Z]?[a-z]+|[A-Z]*)\\d*");
  private static final Pattern SEPARATORS = Pattern.compile("\\p{Punct}+");
  private static final Pattern NO_SECRET =
      Pattern.compile(".*(?:https?|file|ssh|git)://.*|[xX]+|(?:[A-Z][a-z]{1,20}){1,20}");

  /// A value that its label calls public, a checksum with such a remark, or the output of
  /// sha256sum.
  private static final Pattern PUBLIC_VALUE =
      Pattern.compile(
          ("(?i)(?:[a-z]{1,20}[_.-]){0,3}(?:%1$s|arn)[:=].*"
                  + "|\\p{XDigit}{32,}+\\s[^#;/<]*\\b(?:%1$s)\\b.*"
                  + "|\\p{XDigit}{32,}+ [ *](?:-|[\\w/-]*\\.[\\w.]+)")
              .formatted("git|commit|revision|sha\\d{0,3}|md5|checksum|digest|fingerprint"));

  private static final Pattern PLAIN = Pattern.compile("[\\w:/.+@=,-]+");
  private static final Pattern LABEL_OR_DATE =
      Pattern.compile(
          "^(?:id|[A-Za-z][a-z_.-]{2,}|[A-Z_]{3,})[:=][^=]|20\\d\\d-\\d\\d-\\d\\d|20\\d{6}T\\d{4}");

  /// A value that its label calls secret, unless it is the name of one in AWS.
  private static final Pattern SECRET_LABEL =
      Pattern.compile("(?i)[\\w.-]{0,40}(?:secret|key|token|password|passphrase)[:=](?!arn:)");

  private static final Pattern RANDOM_RUN = Pattern.compile("[A-Za-z0-9+/]{20}");

  /// The first and the last characters of text that has several lines. Keys and certificates are
  /// among it, because some of their lines are the same for everybody.
  private static final Map<Pattern, String> BLOCKS =
      Map.of(
          Pattern.compile("/\\*+(?:\\s|$)"), "*/",
          Pattern.compile("<!--"), "-->",
          Pattern.compile("\\{#(?:\\s|$)"), "#}",
          Pattern.compile("-+BEGIN .*(?:PRIVATE KEY|PUBLIC KEY|CERTIFICATE)"), "--END ");

  private SecretLines() {}

  /// The secrets among the lines of a file, which are stripped and not empty.
  static List<String> secrets(List<String> lines) {
    var outside = withoutBlocks(lines);
    var best = outside.stream().anyMatch(SecretLines::isRandom) ? Kind.RANDOM : Kind.WORDS;
    return outside.stream()
        .filter(line -> kind(line) == best)
        .filter(line -> best == Kind.RANDOM || SecretFile.isLongEnough(line))
        .toList();
  }

  /// Whether a text has only sentences that are marked as comments, and rulers.
  public static boolean isOnlyComments(String text) {
    return text.contains(" ")
        && withoutBlocks(SecretFile.lines(text)).stream().allMatch(SecretLines::isComment);
  }

  static boolean isRandom(String line) {
    return kind(line) == Kind.RANDOM;
  }

  private static List<String> withoutBlocks(List<String> lines) {
    var outside = new ArrayList<String>();
    int end = -1;
    for (int i = 0; i < lines.size(); i++) {
      end = i > end ? endOfBlock(lines, i) : end;
      if (i > end) {
        outside.add(lines.get(i));
      }
    }
    return outside;
  }

  /// The last line of the block that begins at a line; -1 if there is no such block.
  private static int endOfBlock(List<String> lines, int first) {
    return BLOCKS.entrySet().stream()
        .filter(block -> block.getKey().matcher(lines.get(first)).lookingAt())
        .flatMapToInt(block ->
            IntStream.range(first, lines.size())
                .filter(i -> lines.get(i).contains(block.getValue())))
        .findFirst()
        .orElse(-1);
  }

  private static Kind kind(String saved) {
    // Files that were appended to each other may have several marks and encodings.
    String whole = SecretFile.bare(saved);
    String first = whole.split("\\s", 2)[0];
    if (BINARY.matcher(whole).find()) {
      return Kind.RANDOM;
    }
    if (SecretFile.isLongEnough(first) && isToken(first)) {
      return isMetadata(whole, first) ? Kind.WORDS : Kind.RANDOM;
    }
    String line = TRAILING.split(whole, 2)[0].strip();
    boolean isShort = !SecretFile.isLongEnough(line);
    if (isComment(line) || (isShort && !line.equals(whole))) {
      return Kind.COMMENT;
    }
    // A short secret is a mistake that must be reported, not skipped.
    return (isShort ? BASE64 : HEXADECIMAL).matcher(line).matches() ? Kind.RANDOM : Kind.WORDS;
  }

  /// Whether a line is what templates write about a file, such as a time, an id or a commit.
  private static boolean isMetadata(String line, String firstWord) {
    return PUBLIC_VALUE.matcher(line).matches()
        || (PLAIN.matcher(firstWord).matches()
            && LABEL_OR_DATE.matcher(firstWord).find()
            && !SECRET_LABEL.matcher(firstWord).lookingAt()
            && !RANDOM_RUN.matcher(firstWord).find()
            && !HEXADECIMAL.matcher(firstWord).matches());
  }

  private static boolean isComment(String line) {
    return NOTICE.matcher(line).find()
        || (RULER.matcher(line).matches() && line.chars().distinct().count() <= RULER_SYMBOLS)
        || (MARKER.matcher(line).find() && (!TOKEN.matcher(line).matches() || isName(line)));
  }

  /// A random password may begin with any symbol, but so does a secret that was commented out.
  private static boolean isToken(String word) {
    String rest = word.replaceFirst("^(?:#+|;+|//)", "");
    boolean isCommentedOut =
        !rest.equals(word)
            && (HEXADECIMAL.matcher(rest).matches()
                || rest.startsWith(SecretFile.APPLICATION)
                || (BASE64.matcher(rest).matches() && !isPadded(word)));
    boolean isBanner = word.matches(".*(\\p{Punct})\\1{4}.*");
    return TOKEN.matcher(word).matches()
        && !(isCommentedOut || isBanner || isComment(word) || isName(word));
  }

  private static boolean isPadded(String word) {
    return BASE64.matcher(word).matches() && word.length() % 4 == 0;
  }

  /// Whether a word is a path, a URL, or other words with symbols between them.
  private static boolean isName(String word) {
    var pieces = SEPARATORS.splitAsStream(word).toList();
    return NO_SECRET.matcher(word).matches()
        || (pieces.stream().allMatch(NAME.asMatchPredicate())
            && pieces.stream().filter(piece -> piece.matches("\\p{Alpha}{4,}")).count() > 1
            && !HEXADECIMAL.matcher(word).matches());
  }
}
