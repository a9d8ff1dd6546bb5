package compatibility;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.Arguments;

/// The tests of [ReleasedDataTest] for the releases before the last one. This class finds that a
/// format which no member writes any more has become unreadable.
@Tag("slow")
final class OlderDataTest extends ReleasedDataTest {

  @Override
  List<Archive> releases() throws IOException {
    var all = Archive.all();
    return all.subList(0, all.size() - 1);
  }

  /// With the plain archive of the last release, which the gate leaves out.
  @Override
  Stream<Arguments> continuousArchives() throws IOException {
    var plain = Archive.since(3).stream().map(each -> Arguments.of(each, "archive"));
    return Stream.concat(super.continuousArchives(), plain);
  }
}
