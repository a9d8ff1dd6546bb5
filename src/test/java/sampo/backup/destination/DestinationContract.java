package sampo.backup.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The rules of [Destination], for each of its implementations.
interface DestinationContract {

  /// An empty destination, the same one throughout a test.
  Destination destination();

  static byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return bytes;
  }

  static byte[] content(Destination from, String name) throws IOException {
    try (var in = from.read(name)) {
      return in.readAllBytes();
    }
  }

  default List<String> names(String prefix) throws IOException {
    return destination().list(prefix).stream().map(Destination.Entry::name).toList();
  }

  @Test
  default void listsTheFilesOfOneDirectoryByPrefixInOrder() throws IOException {
    assertThat(names("")).isEmpty();
    for (String name : List.of("b-2", "b-1", "a ü+%", "sub/b-3", "sub/deeper/b-4")) {
      destination().write(name, bytes(3));
    }
    assertThat(names("")).containsExactly("a ü+%", "b-1", "b-2");
    assertThat(names("b-")).containsExactly("b-1", "b-2");
    assertThat(names("sub/")).containsExactly("sub/b-3");
    assertThat(names("none/b")).isEmpty();
    assertThat(destination().listAll("su"))
        .map(Destination.Entry::name)
        .containsExactly("sub/b-3", "sub/deeper/b-4");
    assertThat(destination().listAfter("sub/", "sub/c", 9))
        .map(Destination.Entry::name)
        .containsExactly("sub/deeper/b-4");
    assertThat(destination().listAll("b")).isEqualTo(destination().list("b"));
    assertThat(content(destination(), "a ü+%")).isEqualTo(bytes(3));
  }

  @Test
  default void readsWhatWasWrittenAroundTheSizeOfAChunk() throws IOException {
    int chunk = BucketUpload.MIN_CHUNK_BYTES;
    for (int size : new int[] {0, 1, chunk, chunk + 1}) {
      byte[] bytes = bytes(size);
      try (var upload = destination().create("file", 0)) {
        upload.write(bytes, 0, size / 3);
        upload.write(bytes, size / 3, size - size / 3);
        upload.commit();
      }
      assertThat(Arrays.mismatch(content(destination(), "file"), bytes)).isEqualTo(-1);
    }
    assertThat(names("")).containsExactly("file");
  }

  @Test
  default void anUploadWithoutACommitChangesNothing() throws IOException {
    destination().write("old", bytes(5));
    for (String name : List.of("old", "new")) {
      var upload = destination().create(name, 0);
      upload.write(new byte[BucketUpload.MIN_CHUNK_BYTES + 100_000]);
      assertThat(names("")).containsExactly("old");
      upload.close();
      assertThatThrownBy(upload::commit).isInstanceOf(IOException.class);
    }
    assertThat(names("")).containsExactly("old");
    assertThat(content(destination(), "old")).isEqualTo(bytes(5));
  }

  @Test
  default void discardsOnlyTheUnfinishedUploadsOfAPrefix() throws IOException {
    destination().write("m1-done", bytes(5));
    var killed = destination().create("m1-killed", 0);
    var other = destination().create("m2-running", 0);
    for (var upload : List.of(killed, other)) {
      upload.write(new byte[BucketUpload.MIN_CHUNK_BYTES + 100_000]);
    }
    destination().discardUnfinished("m1-");
    assertThatThrownBy(killed::commit).isInstanceOf(IOException.class);
    other.commit();
    assertThat(names("")).containsExactly("m1-done", "m2-running");
  }

  @Test
  default void aDeletedFileIsMissing() throws IOException {
    destination().write("file", bytes(5));
    destination().delete("file");
    destination().delete("file");
    assertThat(names("")).isEmpty();
    assertThatThrownBy(() -> destination().read("file"))
        .isInstanceOf(NoSuchFileException.class)
        .hasMessage(destination() + "/file");
  }
}
