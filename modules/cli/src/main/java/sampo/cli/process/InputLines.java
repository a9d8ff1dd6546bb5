package sampo.cli.process;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import sampo.cli.text.RawText;

/// The lines of standard input: any bytes, or text in UTF-16, which Windows PowerShell writes. It
/// reads no further than the end of a line, so that a password can come before other input.
public final class InputLines {

  private final InputStream in;
  private @Nullable Charset encoding;
  private int number;

  /// The remaining lines of an input whose lines all end with CR alone.
  private final Queue<String> split = new ArrayDeque<>();

  public InputLines(InputStream in) {
    this.in = in.markSupported() ? in : new BufferedInputStream(in);
  }

  /// The number of the last line that was read, from 1.
  public int number() {
    return number;
  }

  /// The next line as [RawText], without white space around it; null at the end of the input.
  public @Nullable String next() {
    String line = split.isEmpty() ? read() : split.remove();
    if (line == null) {
      return null;
    }
    return trimmed(number++ == 0 && line.startsWith("\uFEFF") ? line.substring(1) : line);
  }

  private @Nullable String read() {
    try {
      var charset = encoding == null ? detectEncoding() : encoding;
      encoding = charset;
      var line = new ByteArrayOutputStream();
      byte[] end = "\n".getBytes(charset);
      byte[] unit = new byte[end.length];
      int read = in.readNBytes(unit, 0, unit.length);
      while (read > 0 && !Arrays.equals(unit, end)) {
        line.write(unit, 0, read);
        read = in.readNBytes(unit, 0, unit.length);
      }
      if (read == 0 && line.size() == 0) {
        return null;
      }
      String text =
          charset.equals(UTF_8)
              ? RawText.of(ByteString.copyFrom(line.toByteArray()))
              : line.toString(charset);
      if (read == 0 && number == 0) {
        text.lines().forEach(split::add);
        return split.poll();
      }
      return text;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Whether more input has arrived already.
  public boolean hasMore() {
    try {
      return !split.isEmpty() || in.available() > 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// UTF-16 begins with a byte order mark, or with an ASCII character, one byte of which is zero.
  private Charset detectEncoding() throws IOException {
    in.mark(2);
    int first = in.read();
    // The second byte of an empty line that was typed is not there yet.
    int second = first < 0 || (first == '\n' && !hasMore()) ? -1 : in.read();
    in.reset();
    if ((first == 0xfe && second == 0xff) || (first == 0 && second > 0)) {
      return UTF_16BE;
    }
    return (first == 0xff && second == 0xfe) || (first > 0 && second == 0) ? UTF_16LE : UTF_8;
  }

  /// As `strings.TrimSpace` of Go.
  private static String trimmed(String text) {
    int begin = 0;
    int end = text.length();
    while (begin < end && isSpace(text.charAt(begin))) {
      begin++;
    }
    while (end > begin && isSpace(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(begin, end);
  }

  private static boolean isSpace(char c) {
    return (c >= '\t' && c <= '\r') || c == 0x85 || Character.isSpaceChar(c);
  }
}
