package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.config.flags.ConfigurationTest.inEnvironment;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.ApplicationConf;
import sampo.config.InvalidSettings;
import sampo.config.Settings.ClusterState;

/// The variables that a member reads only in the container image.
final class ImageVariablesTest {

  @TempDir Path directory;

  @Test
  void theRootPasswordHasAnEffectOrAWarning() {
    var inside = Map.of("SAMPO_IMAGE", "true", "ETCD_ROOT_PASSWORD", " pa$$ ");
    assertThat(new Environment(inside).imageSettings())
        .isEqualTo(Map.of("sampo.auth.root-password", " pa$$ "));
    assertThat(inEnvironment(inside).notes()).isEmpty();
    var outside = Map.of("ETCD_ROOT_PASSWORD", "pw");
    assertThat(new Environment(outside).imageSettings()).isEmpty();
    assertThat(inEnvironment(outside).notes())
        .anyMatch(note -> note.contains("set SAMPO_ROOT_PASSWORD"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ALLOW_NONE_AUTHENTICATION=no                        | set ETCD_ROOT_PASSWORD, or
          ALLOW_NONE_AUTHENTICATION="No"                      | set ETCD_ROOT_PASSWORD, or
          ALLOW_NONE_AUTHENTICATION=never                     | set ETCD_ROOT_PASSWORD, or
          ALLOW_NONE_AUTHENTICATION_FILE=/run/allow           | set ETCD_ROOT_PASSWORD, or
          ETCD_ROOT_PASSWORD=                                 | there is no password
          SAMPO_ROOT_PASSWORD=                                | is empty
          ETCD_CFG_HOST_WHITELIST=store.example               | as ETCD_HOST_WHITELIST
          ETCD_ROOT_PASWORD=secret                            | does not enable authentication
          SAMPO_IMAGE= ETCD_ROOT_PASSWORD=secret              | set SAMPO_ROOT_PASSWORD
          ETCD_START_FROM_SNAPSHOT=yes                        | /init-snapshot is no file
          ETCD_START_FROM_SNAPSHOT_FILE=/run/start            | give its content as
          BACKUP ETCD_INIT_SNAPSHOT_FILENAME=other.db         | other.db is no file
          BACKUP ETCD_INITIAL_CLUSTER=default=http://localhost:2380,b=http://b:1 | one member
          ETCD_DISASTER_RECOVERY=yes                          | ETCD_AUTO_RESTORE=true
          BACKUP ETCD_DISASTER_RECOVERY=yes                   | ETCD_AUTO_RESTORE=true
          ETCD_CFG_CLIENT_CERT_AUTH=true                      | as ETCD_CLIENT_CERT_AUTH
          ETCD_CERT_FILE_FILE=/run/name                       | give its value as ETCD_CERT_FILE
          """)
  void aRequestThatCannotBeMetStopsOnlyAMemberWithoutData(String variables, String advice)
      throws IOException {
    assertThatThrownBy(inImage(variables)::requireMet)
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(advice)
        .hasMessageNotContaining("secret");
    addData();
    inImage(variables).requireMet();
    assertThat(inImage(variables).notes()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ETCD_NAME=default",
        "ETCD_AUTO_RESTORE=true SAMPO_AUTO_RESTORE=false",
        "ALLOW_NONE_AUTHENTICATION=yes ETCD_ROOT_PASSWORD=",
        "ALLOW_NONE_AUTHENTICATION=no ETCD_ROOT_PASSWORD=pw",
        "ALLOW_NONE_AUTHENTICATION=no ETCD_AUTH_ROOT_PASSWORD_FILE=/run/pw",
        "ALLOW_NONE_AUTHENTICATION=no ETCD_INITIAL_CLUSTER_STATE=existing",
        "ETCD_START_FROM_SNAPSHOT=yes ETCD_INITIAL_CLUSTER_STATE=existing",
        "ETCD_START_FROM_SNAPSHOT=no ETCD_DISASTER_RECOVERY=no ETCD_CFG_AUTO_TLS=false"
      })
  void aNewMemberStartsIfNothingIsAskedInVain(String variables) throws IOException {
    assertThat(inImage(variables).unmet()).isEmpty();
  }

  @Test
  void aSingleMemberWithoutDataRestoresTheBackupOfBitnamisVariables() throws IOException {
    var fresh = inImage("BACKUP");
    assertThat(fresh.unmet()).isEmpty();
    assertThat(fresh.notes()).isEmpty();
    assertThat(fresh.settings().initialClusterState()).isEqualTo(ClusterState.AUTO);
    assertThat(fresh.settings().service().membership().restore().snapshot())
        .isEqualTo(directory.resolve("backup.db").toString());
    addData();
    var restarted = inImage("BACKUP");
    assertThat(restarted.settings().initialClusterState()).isEqualTo(ClusterState.NEW);
    assertThat(restarted.settings().service().membership().restore().isOn()).isFalse();
  }

  @Test
  void aMemberWithDataNeedsAuthenticationOnlyIfThatIsDemanded() throws IOException {
    addData();
    assertThat(inImage("ALLOW_NONE_AUTHENTICATION=no").settings().security().auth().ifDisabled())
        .contains("set ETCD_ROOT_PASSWORD");
    assertThat(inImage("ALLOW_NONE_AUTHENTICATION=yes").settings().security().auth().ifDisabled())
        .isEmpty();
  }

  @Test
  void aVariableFromTheFirstStartupDoesNotOutrankLaterBackups() throws IOException {
    var given =
        inImage(
            "BACKUP ETCD_AUTO_RESTORE=true ETCD_INITIAL_CLUSTER_STATE=auto ETCD_BACKUP_DIR="
                + directory
                + "-backups");
    assertThat(given.settings().service().membership().restore().snapshot()).isEmpty();
    assertThat(given.notes()).anyMatch(note -> note.contains("has another restore"));
    assertThat(given.settings().given().ifEmpty()).contains("as ETCD_INITIAL_SNAPSHOT");
  }

  @Test
  void aMemberThatJoinsHasTheSettingsOfItsCluster() throws IOException {
    var given = inImage("ETCD_PEER_AUTO_TLS=true ETCD_INITIAL_CLUSTER_STATE=existing");
    assertThat(given.unmet()).isNotEmpty();
    given.requireMet();
  }

  private void addData() throws IOException {
    Files.createFile(Files.createDirectory(directory.resolve("member")).resolve("manifest"));
  }

  /// @param words `NAME=VALUE`, or `BACKUP` for the variables that restore a file which exists
  private Configuration inImage(String words) throws IOException {
    var variables = new HashMap<String, String>();
    variables.put("SAMPO_IMAGE", "true");
    variables.put("ETCD_DATA_DIR", directory.toString());
    for (String word : words.split(" ")) {
      if (word.equals("BACKUP")) {
        Files.writeString(directory.resolve("backup.db"), "");
        variables.put("ETCD_START_FROM_SNAPSHOT", "yes");
        variables.put("ETCD_INIT_SNAPSHOTS_DIR", directory.toString());
        variables.put("ETCD_INIT_SNAPSHOT_FILENAME", "backup.db");
      } else {
        variables.put(word.split("=", 2)[0], word.split("=", 2)[1]);
      }
    }
    var environment = new Environment(variables);
    var config =
        ConfigFactory.parseMap(environment.imageSettings())
            .withFallback(ApplicationConf.defaults());
    return new ClusterRequests(environment, config).apply(inEnvironment(variables));
  }

  @Test
  void onlyTheEntryPointOpensAllAddresses() {
    var settings = inEnvironment(Map.of("SAMPO_IMAGE_HOST", "box")).settings();
    assertThat(settings.listenClientUrls()).hasToString("[http://0.0.0.0:2379]");
    assertThat(settings.advertiseClientUrls()).hasToString("[http://box:2379]");
    assertThat(inEnvironment(Map.of("SAMPO_IMAGE", "true")).settings().listenClientUrls())
        .hasToString("[http://localhost:2379]");
  }
}
