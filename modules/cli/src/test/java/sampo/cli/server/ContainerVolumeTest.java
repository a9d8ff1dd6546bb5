package sampo.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.config.InvalidSettings;
import sampo.config.flags.Configuration;

/// Where a member keeps its data in a container that was described for an image of etcd.
final class ContainerVolumeTest {

  private static final String OWN = "var/lib/etcd/default.etcd";

  private final Path root;

  ContainerVolumeTest(@TempDir Path root) {
    this.root = root;
  }

  private ContainerVolume container(String mount, boolean isWritable) throws IOException {
    Path own = Files.createDirectories(root.resolve("var/lib/etcd"));
    Path volume = Files.createDirectories(root.resolve(mount));
    return new ContainerVolume(
        root,
        own,
        Map.of(root, false, own, true, volume, true),
        path -> isWritable || !path.startsWith(volume));
  }

  private Configuration inWorkingDirectory() {
    var given = Configuration.parse();
    return new Configuration(
        given.settings().storedIn(root.resolve(OWN)), given.flags(), given.notes(), given.unmet());
  }

  @Test
  void aFileThatOnlyBitnamisImageReadsIsUnmet() throws IOException {
    var container = container("opt/bitnami/etcd/conf", true);
    assertThat(container.noteUnreadFile(Configuration.parse()).unmet()).isEmpty();
    Files.createFile(root.resolve("opt/bitnami/etcd/conf/etcd.yaml"));
    assertThat(container.noteUnreadFile(Configuration.parse()).unmet())
        .singleElement()
        .asString()
        .endsWith("name it in ETCD_CONFIG_FILE");
  }

  @ParameterizedTest
  @CsvSource({
    "bitnami/etcd, --name=a, bitnami/etcd/data",
    "bitnami, --name=a, bitnami/etcd/data",
    "bitnami/etcd/data, --name=a, bitnami/etcd/data",
    "default.etcd, --name=default, default.etcd",
    "etcd-data, --data-dir=./etcd-data/a, etcd-data/a"
  })
  void theDataGoWhereTheReplacedImageHasThem(String mount, String flag, String directory)
      throws IOException {
    var selected = container(mount, true).select(Configuration.parse(flag));
    assertThat(selected.settings().dataDir()).isEqualTo(root.resolve(directory));
    assertThat(selected.notes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "bitnami/etcd, --data-dir=/data",
    "bitnami/etcd, --data-dir=own",
    "certificates, --name=a",
    "tmp, --data-dir=tmp/a"
  })
  void otherMountsChangeNothing(String mount, String flag) throws IOException {
    var given = Configuration.parse(flag);
    assertThat(container(mount, true).select(given)).isEqualTo(given);
  }

  @Test
  void dataInTheWorkingDirectoryStayInUse() throws IOException {
    Files.createDirectories(root.resolve(OWN, "member"));
    var selected = container("bitnami/etcd", true).select(inWorkingDirectory());
    assertThat(selected.settings().dataDir()).isEqualTo(root.resolve(OWN));
    assertThat(selected.notes()).singleElement().asString().contains("not in the volume");
  }

  @Test
  void aVolumeOfAnotherUserIsReportedUnlessItHasData() throws IOException {
    var container = container("bitnami/etcd", false);
    var selected = container.select(inWorkingDirectory());
    assertThat(selected.settings().dataDir()).isEqualTo(root.resolve(OWN));
    assertThat(selected.notes()).singleElement().asString().contains("user: root");

    Files.createDirectories(root.resolve("bitnami/etcd/data/member"));
    var withData = container.select(inWorkingDirectory()).settings();
    assertThatThrownBy(() -> container.requireWritable(withData))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContainingAll("this user may not use", "bitnami/etcd/data", "user: root");
  }
}
