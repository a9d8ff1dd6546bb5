package sampo.backup.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Processes;

/// Directories as destinations, and which texts name one.
final class DirectoryDestinationTest implements DestinationContract {

  @TempDir Path directory;

  @Override
  public Destination destination() {
    return Location.parse(directory + "/backups").open(Encryption.NONE);
  }

  @Test
  void onlyTheOwnerCanReadFilesAndDirectories() throws IOException {
    destination().write("sub/file", new byte[1]);
    Path file = destination().inPlace("sub/file").orElseThrow();
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(Files.getPosixFilePermissions(file.getParent()))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"backups", "s3", ".", "../my backups/ü", "./a:b", "a/14:00", "/a~/it's"})
  void aPlainPathNamesADirectory(String text) {
    assertThat(Location.parse(text)).isEqualTo(new Location.Directory(Path.of(text)));
  }

  @Test
  void aDirectoryThatExistsMayHaveAnOddName() throws IOException {
    Path odd = Files.createDirectory(directory.resolve("${NAME} "));
    for (Path path : List.of(odd, odd.resolve("new"))) {
      assertThat(Location.parse(path.toString())).isEqualTo(new Location.Directory(path));
    }
  }

  @Test
  @Tag("process")
  void nothingIsWrittenBelowAnUnmountedDisk() throws IOException {
    Path point = Files.createDirectory(directory.resolve("disk"));
    var mount = List.of("mount", "-t", "tmpfs", "-o", "size=1m", "none", point.toString());
    var unmount = List.of("umount", point.toString());
    var backups = Location.parse(point + "/backups").open(Encryption.NONE);
    assumeTrue(Processes.run(Map.of(), "", mount).exitCode() == 0, "only root may mount");
    try {
      backups.write("file", new byte[1]);
      Processes.run(Map.of(), "", unmount);
      assertThatThrownBy(() -> backups.list("")).isInstanceOf(AccessFailure.class);
      assertThatThrownBy(() -> backups.write("file", new byte[1]))
          .hasMessageContaining("is not mounted any more");
      assertThat(point).isEmptyDirectory();
      Processes.run(Map.of(), "", mount);
      backups.write("file", new byte[1]);
    } finally {
      Processes.run(Map.of(), "", unmount);
    }
  }

  @ParameterizedTest
  @CsvSource({"s3://abc,''", "s3://abc/,''", "s3://abc/x,x/", "s3://abc/x y/.z/,x y/.z/"})
  void aUrlOfS3NamesABucketAndAPrefix(String text, String prefix) {
    assertThat(Location.parse(text)).isEqualTo(new Location.Bucket("abc", prefix));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3://",
        "s3:///x",
        "s3:/abc/x",
        "S3://abc",
        "gs://abc",
        "https://host/abc",
        "s3://host:9000/abc",
        "s3://key:password@abc/x",
        "s3://abc//x",
        "",
        "\"s3://abc/x\"",
        "'s3://abc/x'",
        " s3://abc/x",
        "\uFEFFs3://abc/x",
        "s3://abc/x ",
        "s3://abc/x\"",
        "s3:abc/x",
        "s3//abc/x",
        "file:/backups",
        "arn:aws:s3:::abc",
        "abc.s3.amazonaws.com/x",
        "user@host:backups",
        "\\\\host\\backups",
        "/backups/s3://abc",
        "~/backups",
        "$HOME/backups",
        "/backups/$(POD_NAME)",
        "{{ backups }}",
        "/backups # nightly",
        "\"/backups\"",
        "/backups\r",
        "s3://abc/../x",
        "s3://abc/x?key=password"
      })
  void otherUrlsAreRejectedAndNotRepeated(String text) {
    assertThatThrownBy(() -> Location.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("s3://BUCKET/PREFIX")
        .hasMessageNotContaining("password");
  }
}
