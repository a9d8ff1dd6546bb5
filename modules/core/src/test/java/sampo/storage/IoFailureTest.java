package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The cause that an operator is told is the one that the operating system or LevelDB reports.
final class IoFailureTest {

  @ParameterizedTest
  @CsvSource({
    "IO error: /d/000003.log: No space left on device, NO_SPACE, free some space",
    "IO error: /d/000003.log: Disk quota exceeded, NO_SPACE, free some space",
    "IO error: /d/LOCK: Read-only file system, READ_ONLY, mount it for writing",
    "IO error: /d/CURRENT: Permission denied, NOT_PERMITTED, must belong to the user",
    "IO error: /d/000003.sst: Too many open files, TOO_MANY_FILES, ulimit -n",
    "IO error: /d/000003.sst: Input/output error, DISK_FAILED, log of the operating system",
    "IO error: lock /d/LOCK: Resource temporarily unavailable, IN_USE, another process",
    "IO error: lock /d/LOCK: already held by process, IN_USE, another process",
    "IO error: /d/MANIFEST-000002: No such file or directory, DAMAGED, is damaged",
    "Corruption: block checksum mismatch, DAMAGED, is damaged",
    "Corruption: 1 missing files; e.g.: /d/000005.sst, DAMAGED, is damaged",
    "Invalid argument: not an sstable (bad magic number), DAMAGED, is damaged",
    "/d/000009.sst (Too many open files), TOO_MANY_FILES, ulimit -n",
    "IO error: /d/000009.sst: Cannot allocate memory, OTHER, cannot be used",
    "IO error: /d/000009.sst: Bad file descriptor, OTHER, cannot be used",
    "IO error: /d/000009.sst: Invalid argument, OTHER, cannot be used",
    "IO error: /my corrupt table/MANIFEST-000002: Stale file handle, OTHER, cannot be used",
    "IO error: /d/000009.log: No such file or directory, OTHER, cannot be used",
    "/d/000009.sst (a text in an unknown language), OTHER, cannot be used",
    "something else, OTHER, cannot be used",
  })
  void aTextNamesTheCause(String text, IoFailure trouble, String said) {
    var failure = new IllegalStateException("Could not open table 9", new IOException(text));
    assertThat(IoFailure.of(failure)).isEqualTo(trouble);
    assertThat(IoFailure.explain("the store", failure)).contains(said).endsWith(": " + text);
  }

  @Test
  void onlyAFailureOfTheDataDirectoryAdvisesAnotherOne() {
    var failure = new FileAlreadyExistsException("/a");
    assertThat(IoFailure.explain("/a/b", failure)).contains("another --data-dir");
    assertThat(IoFailure.explainFile("/a/b", failure))
        .isEqualTo("a part of the path /a/b is not a directory: /a");
  }

  @Test
  void theNameOfAFileIsNoCause() {
    assertThat(IoFailure.of(new IOException("/corrupt/checksum/table: odd")))
        .isEqualTo(IoFailure.OTHER);
  }

  @Test
  void exceptionsOfJavaNameTheCauseByTheirType() {
    assertThat(IoFailure.of(new AccessDeniedException("/d"))).isEqualTo(IoFailure.NOT_PERMITTED);
    assertThat(IoFailure.of(new FileAlreadyExistsException("/d")))
        .isEqualTo(IoFailure.NOT_A_FOLDER);
    assertThat(IoFailure.of(new FileSystemException("/d", null, "No space left on device")))
        .isEqualTo(IoFailure.NO_SPACE);
  }
}
