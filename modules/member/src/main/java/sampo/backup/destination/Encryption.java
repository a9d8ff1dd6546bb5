package sampo.backup.destination;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.exceptionfactory.jagged.PayloadException;
import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import sampo.backup.destination.AccessFailure.Kind;
import sampo.util.text.TextDecoder;

/// Keys for files in the format of age (<https://age-encryption.org/v1>), of the type X25519.
///
/// Files are written with recipients, the public keys, and read with identities, the private keys.
/// A member needs identities only for a restore. No message contains a key that an operator has
/// given, because it may be a private one.
public final class Encryption {

  /// Writes unencrypted files, and reads no others.
  public static final Encryption NONE = new Encryption(List.of(), List.of());

  /// Follows the name of a file that is stored encrypted.
  public static final String SUFFIX = ".age";

  private static final byte[] MAGIC = "age-encryption.org/".getBytes(ISO_8859_1);
  private static final String IDENTITY = "AGE-SECRET-KEY-";

  /// A private key of the type X25519, also in quotes or in the line of an environment file.
  private static final Pattern KEY = Pattern.compile("(?i)" + IDENTITY + "1[A-Z0-9]*");

  private static final int MAX_IDENTITY_FILE_BYTES = 1 << 20;

  // The keys stay text, because the objects that use them are not thread-safe.
  private final List<String> recipients;
  private final List<String> identities;
  private final LongAdder bytesRead;

  private Encryption(List<String> recipients, List<String> identities) {
    this(recipients, identities, new LongAdder());
  }

  private Encryption(List<String> recipients, List<String> identities, LongAdder bytesRead) {
    this.bytesRead = bytesRead;
    this.recipients = recipients;
    this.identities = identities;
  }

  /// Encrypts so that the identity of any one recipient decrypts.
  ///
  /// @param recipients public keys (`age1...`), separated by commas
  /// @throws IllegalArgumentException if one is invalid
  public static Encryption to(String recipients) {
    if (recipients.contains(IDENTITY)) {
      throw new IllegalArgumentException(
          "this is a private key, which a member must not have: give its public key, which"
              + " \"age-keygen -y FILE\" prints");
    }
    if (recipients.isBlank()) {
      throw new IllegalArgumentException(
          "an empty value is not a public key: give one (age1...), or remove the setting to save"
              + " backups without encryption");
    }
    var keys = Arrays.stream(recipients.split(",", -1)).map(String::strip).toList();
    for (int i = 0; i < keys.size(); i++) {
      try {
        var _ = X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(keys.get(i));
      } catch (GeneralSecurityException | RuntimeException invalid) {
        throw new IllegalArgumentException(
            "key %d is not a public key of age (age1..., 62 characters), as age-keygen prints it"
                .formatted(i + 1));
      }
    }
    return new Encryption(keys, List.of());
  }

  /// Generates a recipient and its identity. The `toString` of each is its text in age's format.
  public static KeyPair newKey() throws GeneralSecurityException {
    return new X25519KeyPairGenerator().generateKeyPair();
  }

  /// Decrypts with the private keys in files of `age-keygen`. Keys of other types are skipped.
  ///
  /// @throws IllegalArgumentException if a file has no usable key, or an invalid one
  public static Encryption withIdentities(List<Path> files) throws IOException {
    var keys = new ArrayList<String>();
    for (Path file : files) {
      try (var in = Files.newInputStream(file)) {
        keys.addAll(identities(file, in.readNBytes(MAX_IDENTITY_FILE_BYTES)));
      }
    }
    return new Encryption(List.of(), List.copyOf(keys));
  }

  private static List<String> identities(Path file, byte[] content) {
    if (isEncrypted(content)) {
      throw new IllegalArgumentException(
          "%s is itself encrypted: give it as <(age -d %s)".formatted(file, file));
    }
    var keys =
        TextDecoder.ofPem(content)
            .lines()
            .filter(line -> !line.startsWith("#"))
            .flatMap(line -> KEY.matcher(line).results())
            .map(key -> key.group().toUpperCase(Locale.ROOT))
            .toList();
    try {
      if (!readers(keys).isEmpty()) {
        return keys;
      }
    } catch (GeneralSecurityException | RuntimeException invalid) {
      // The message below covers this case.
    }
    throw new IllegalArgumentException(
        ("%s must contain private keys of age (%s1...), as age-keygen writes them; SSH keys,"
                + " plugins and post-quantum keys are not supported")
            .formatted(file, IDENTITY));
  }

  private static List<RecipientStanzaReader> readers(List<String> identities)
      throws GeneralSecurityException {
    var readers = new ArrayList<RecipientStanzaReader>();
    for (String key : identities) {
      readers.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(key));
    }
    return readers;
  }

  /// The same keys. The results of [#decrypted], through which every file is read, add their bytes
  /// to a counter, so that a long download shows progress.
  public Encryption counting(LongAdder bytes) {
    return new Encryption(recipients, identities, bytes);
  }

  /// Whether new files are encrypted.
  public boolean encrypts() {
    return !recipients.isEmpty();
  }

  /// Equal for equal sets of recipients, in every process and release; 0 only if there are none.
  public int fingerprint() {
    var keys = recipients.stream().map(key -> key.toLowerCase(Locale.ROOT)).distinct().sorted();
    return encrypts() ? keys.toList().hashCode() | 1 : 0;
  }

  boolean decrypts() {
    return !identities.isEmpty();
  }

  /// Whether a regular file is encrypted. One that cannot be read is not.
  public static boolean isEncrypted(Path file) {
    try (var in = Files.newInputStream(file)) {
      return isEncrypted(in.readNBytes(Armor.START_BYTES));
    } catch (IOException unreadable) {
      return false;
    }
  }

  private static boolean isEncrypted(byte[] start) {
    return Armor.begins(start)
        || Arrays.equals(start, 0, Math.min(start.length, MAGIC.length), MAGIC, 0, MAGIC.length);
  }

  /// A stream that encrypts into another one. Closing it writes the last chunk, and closes that.
  OutputStream encrypting(OutputStream out) throws IOException {
    try {
      var writers = new ArrayList<RecipientStanzaWriter>();
      for (String key : recipients) {
        writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key));
      }
      return Channels.newOutputStream(
          new StandardEncryptingChannelFactory()
              .newEncryptingChannel(Channels.newChannel(out), writers));
    } catch (GeneralSecurityException failure) {
      throw new IOException("the encryption has failed: " + failure.getMessage(), failure);
    }
  }

  /// The content of a stream, which is decrypted if it begins like a file of age, armored or not.
  /// Every byte is authenticated before it is returned, and a truncated file fails at its end.
  ///
  /// @param stored closed with the result, or if this method fails
  /// @param name for messages
  public InputStream decrypted(InputStream stored, String name) throws IOException {
    try {
      var in = new PushbackInputStream(stored, Armor.START_BYTES);
      byte[] first = in.readNBytes(Armor.START_BYTES);
      in.unread(first);
      return counted(
          isEncrypted(first)
              ? decrypting(Armor.begins(first) ? new Armor(in, name) : in, name)
              : in);
    } catch (IOException | RuntimeException failure) {
      try (stored) {
        throw failure;
      }
    }
  }

  private InputStream counted(InputStream content) {
    return new FilterInputStream(content) {
      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        int count = in.read(into, offset, length);
        bytesRead.add(Math.max(0, count));
        return count;
      }
    };
  }

  private InputStream decrypting(InputStream in, String name) throws IOException {
    if (!decrypts()) {
      throw new AccessFailure(
          Kind.NO_KEY, name + " is encrypted: give the private key with --identity FILE");
    }
    try {
      return new Plaintext(
          Channels.newInputStream(
              new StandardDecryptingChannelFactory()
                  .newDecryptingChannel(Channels.newChannel(in), readers(identities))),
          name);
    } catch (UnsupportedRecipientStanzaException otherKey) {
      throw new AccessFailure(
          Kind.NO_KEY,
          name + " is encrypted to another key than those of --identity, or its header is corrupt");
    } catch (GeneralSecurityException | PayloadException | RuntimeException invalid) {
      throw corrupt(name);
    }
  }

  private static IOException corrupt(String name) {
    return new IOException(name + " is corrupt or truncated: its decryption has failed");
  }

  /// Names the file in failures.
  private static final class Plaintext extends FilterInputStream {
    private final String name;

    Plaintext(InputStream in, String name) {
      super(in);
      this.name = name;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      try {
        return in.read(bytes, offset, length);
      } catch (PayloadException invalid) {
        throw corrupt(name);
      }
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Encryption that
        && recipients.equals(that.recipients)
        && identities.equals(that.identities);
  }

  @Override
  public int hashCode() {
    return recipients.hashCode();
  }

  @Override
  public String toString() {
    return "Encryption" + recipients;
  }
}
