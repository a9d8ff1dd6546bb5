package sampo.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Directories as destinations, and which texts name one.
final class DirectoryDestinationTest implements DestinationContract {

  @TempDir Path directory;

  @Override
  public Destination destination() {
    return Location.parse(directory + "/backups").open();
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
