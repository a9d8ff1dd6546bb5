package sampo.backup.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.backup.destination.DestinationContract.bytes;
import static sampo.backup.destination.DestinationContract.content;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.AgeKey;
import process.fixture.Processes;

/// Encrypted files, with the real `age` as the checker.
///
/// This class finds a file that Sampo reads again but `age` does not.
@Tag("process")
@Tag("slow")
final class EncryptionTest {

  /// The plaintext of a chunk of age.
  private static final int CHUNK = 64 << 10;

  /// The header for one recipient, with the nonce.
  private static final int HEADER = 184;

  private static final int TAG = 16;

  @TempDir Path directory;
  private Path stored;
  private AgeKey key;
  private Destination member;
  private Destination command;

  @BeforeEach
  void generateKey() throws IOException {
    stored = Files.createDirectory(directory.resolve("stored"));
    key = AgeKey.generate(directory.resolve("key"));
    member = open(Encryption.to(key.recipient()));
    command = open(Encryption.withIdentities(List.of(key.file())));
  }

  private Destination open(Encryption encryption) {
    return new Location.Directory(stored).open(encryption);
  }

  @Test
  void ageAndSampoOpenTheFilesOfEachOtherAtTheBordersOfChunks() throws IOException {
    Path plain = directory.resolve("plain");
    for (int border : new int[] {1, CHUNK - HEADER, CHUNK, 2 * CHUNK}) {
      for (int size = border - 1; size <= border + 1; size++) {
        member.write("ours", bytes(size));
        key.decrypt(stored.resolve("ours.age"), plain);
        assertThat(Files.readAllBytes(plain)).isEqualTo(bytes(size));
        key.encrypt(plain, stored.resolve("theirs.age"));
        assertThat(content(command, "theirs")).isEqualTo(bytes(size));
      }
    }
  }

  @Test
  void aMemberCanListAndDeleteItsFilesButNotReadThem() throws IOException {
    open(Encryption.NONE).write("earlier", bytes(1));
    try (var upload = member.create("file", 0)) {
      upload.write("a secret".repeat(CHUNK).getBytes());
      assertThat(upload.written()).isEmpty();
      upload.commit();
    }
    assertThat(new String(Files.readAllBytes(stored.resolve("file.age"))))
        .doesNotContain("a secret");
    assertThat(member.list("")).map(Destination.Entry::name).containsExactly("earlier", "file");
    assertThatThrownBy(() -> member.read("file"))
        .hasMessage(stored + "/file.age is encrypted: give the private key with --identity FILE");
    assertThat(command.inPlace("file.age")).isEmpty();
    assertThat(content(command, "file.age")).isEqualTo(content(command, "file"));
    assertThat(content(command, "earlier")).isEqualTo(bytes(1));
    member.delete("file");
    member.delete("earlier");
    assertThat(stored).isEmptyDirectory();
  }

  @Test
  void eachRecipientDecryptsAndNoOtherKey() throws IOException {
    var second = AgeKey.generate(directory.resolve("second"));
    var other = AgeKey.generate(directory.resolve("other"));
    open(Encryption.to(key.recipient() + ", " + second.recipient())).write("file", bytes(9));
    assertThat(content(command, "file")).isEqualTo(bytes(9));
    var both = open(Encryption.withIdentities(List.of(other.file(), second.file())));
    assertThat(content(both, "file")).isEqualTo(bytes(9));
    assertThatThrownBy(() -> open(Encryption.withIdentities(List.of(other.file()))).read("file"))
        .hasMessageContaining("file.age is encrypted to another key");
  }

  @Test
  void aChangedTruncatedOrExtendedFileFailsWithItsName() throws IOException {
    member.write("file", bytes(2 * CHUNK));
    Path file = stored.resolve("file.age");
    byte[] whole = Files.readAllBytes(file);
    int second = HEADER + CHUNK + TAG;
    var places =
        IntStream.concat(
            IntStream.range(19, HEADER + 20).filter(at -> at % 3 == 1),
            IntStream.of(CHUNK + TAG, second - 1, second, second + 1, whole.length - 1));
    for (int at : places.toArray()) {
      byte[] changed = whole.clone();
      changed[at] ^= 1;
      byte[] extended = Arrays.copyOf(whole, whole.length + at);
      for (byte[] corrupt : List.of(changed, Arrays.copyOf(whole, at), extended)) {
        Files.write(file, corrupt);
        assertThatThrownBy(() -> content(command, "file"), "%d of %d", at, corrupt.length)
            .isInstanceOf(IOException.class)
            .hasMessageStartingWith(file + " is ")
            .hasMessageContaining("corrupt");
      }
    }
  }

  /// A text as editors and shells save it.
  private static List<byte[]> saved(String text) {
    return List.of(
        text.getBytes(StandardCharsets.UTF_8),
        ("\uFEFF\n" + text.replace("\n", " \r\n  ").strip()).getBytes(StandardCharsets.UTF_8),
        ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE));
  }

  @Test
  void readsIdentitiesAsPeopleSaveThem() throws IOException {
    member.write("file", bytes(9));
    String keys = "AGE-SECRET-KEY-PQ-1QQ\nAGE-PLUGIN-X-1QQ\n" + Files.readString(key.file());
    for (byte[] content : saved(keys)) {
      Path file = Files.write(directory.resolve("saved"), content);
      assertThat(content(open(Encryption.withIdentities(List.of(file))), "file"))
          .isEqualTo(bytes(9));
    }
  }

  @Test
  void readsArmoredFilesUnlessTheyAreTruncated() throws IOException {
    Path plain = Files.write(directory.resolve("plain"), bytes(CHUNK + 1));
    var age = List.of("age", "--armor", "-r", key.recipient(), plain.toString());
    String text = Processes.run(Map.of(), "", age).out();
    for (byte[] content : saved(text)) {
      Path file = Files.write(stored.resolve("file.age"), content);
      assertThat(Encryption.isEncrypted(file)).isTrue();
      assertThat(content(command, "file")).isEqualTo(bytes(CHUNK + 1));
      Files.write(file, Arrays.copyOf(content, content.length - 200));
      assertThatThrownBy(() -> content(command, "file")).hasMessageContaining("corrupt");
    }
  }

  @Test
  void invalidKeysAreRejectedAndNotRepeated() throws IOException {
    String secret = Files.readAllLines(key.file()).getLast();
    String mistyped = key.recipient().substring(0, 61);
    for (String invalid : List.of("", mistyped, key.recipient() + ",", "ssh-ed25519 AAAA")) {
      assertThatThrownBy(() -> Encryption.to(invalid)).hasMessageContaining("not a public key");
    }
    assertThatThrownBy(() -> Encryption.to(secret))
        .hasMessageContaining("this is a private key")
        .hasMessageNotContaining(secret);
    for (String invalid : List.of("", key.recipient(), secret + "X")) {
      Path file = Files.writeString(directory.resolve("invalid"), invalid);
      assertThatThrownBy(() -> Encryption.withIdentities(List.of(file)))
          .hasMessageStartingWith(file + " must contain private keys")
          .hasMessageNotContaining(secret);
    }
  }
}
