package sampo.config.flags;

import com.typesafe.config.Config;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.config.Settings.ClusterState;

/// The variables that ask for a cluster with authentication or with restored data, most of them
/// those of Bitnami's image. They bind only a member that may bootstrap a cluster: any other one
/// gets its keys and users from the cluster that exists, and learns only from that whether
/// authentication is on.
///
/// @param config the configuration of the member, as from `ApplicationConf.load`
public record ClusterRequests(Environment environment, Config config) {

  private static final String ALLOW_NONE = "ALLOW_NONE_AUTHENTICATION";
  private static final String FROM_SNAPSHOT = "ETCD_START_FROM_SNAPSHOT";
  private static final String DISASTER_RECOVERY = "ETCD_DISASTER_RECOVERY";
  private static final String FILE_NAME = "ETCD_INIT_SNAPSHOT_FILENAME";
  private static final String DIRECTORY = "ETCD_INIT_SNAPSHOTS_DIR";

  private static final String WITHOUT_BACKUP =
      FROM_SNAPSHOT
          + " is not read beside ETCD_AUTO_RESTORE, which has found no backup. To begin with its"
          + " file, give that as ETCD_INITIAL_SNAPSHOT; to begin empty, remove the variable";

  /// The variables of a restore that the image reads.
  static final List<String> OF_RESTORE = List.of(FROM_SNAPSHOT, FILE_NAME, DIRECTORY);

  /// Quotes and comments of Compose files stay in a value.
  private static final Pattern YES = Pattern.compile("(?is)\\W*(yes|true|1)\\b.*");

  private static final Pattern NO = Pattern.compile("(?is)\\W*((no|false|off|0)\\b.*)?");

  /// The name of a variable or a setting with the password of root, also if it is misspelled.
  private static final Pattern PASSWORD =
      Pattern.compile("(?i)(sampo|etcd)[_.](auth[_.])?root.?pas+w[\\w.-]*");

  /// Returns the configuration with the restore that the variables ask for, and with those requests
  /// that it cannot meet.
  ///
  /// @param given has its final data directory
  public Configuration apply(Configuration given) {
    Settings settings = given.settings();
    var state = settings.initialClusterState();
    boolean mayBootstrap =
        (state == ClusterState.NEW || state == ClusterState.AUTO)
            && !Flags.mayHaveData(settings.dataDir());
    var unmet = new ArrayList<String>();
    var notes = new ArrayList<>(given.notes());
    // A variable that is left from the first startup must not outrank later backups.
    boolean mayRestore = mayBootstrap && !settings.service().membership().restore().isOn();
    if (environment.isInImage() && !mayRestore && asks(FROM_SNAPSHOT)) {
      notes.add(
          FROM_SNAPSHOT
              + " has no effect, because this member has data, joins a cluster, or has another"
              + " restore");
      settings = mayBootstrap ? settings.requiringData(WITHOUT_BACKUP) : settings;
    } else if (environment.isInImage() && mayRestore) {
      var obstacle = obstacleToRestore(settings);
      obstacle.ifPresent(unmet::add);
      if (obstacle.isEmpty() && asks(FROM_SNAPSHOT)) {
        settings = settings.restoring(snapshot().toString());
      }
    }
    if (!hasPassword(settings)) {
      unreadPasswords().filter(_ -> mayBootstrap).forEach(unmet::add);
      Stream.of("SAMPO_ROOT_PASSWORD", "SAMPO_ROOT_PASSWORD_FILE")
          .filter(name -> environment.variables().containsKey(name) && !environment.isSet(name))
          .map(name -> name + " is empty, which enables no authentication: set it, or remove it")
          .forEach(mayBootstrap ? unmet::add : notes::add);
      if (environment.isInImage() && !requiresCertificates(settings)) {
        var missing = missingPassword();
        missing.ifPresent(mayBootstrap ? unmet::add : notes::add);
        if (missing.isPresent() && environment.isSet(ALLOW_NONE)) {
          settings = settings.requiringAuthentication(missing.get());
        }
      }
    }
    unmet.addAll(given.unmet());
    return new Configuration(settings, given.flags(), notes, unmet);
  }

  private boolean asks(String variable) {
    return !NO.matcher(environment.value(variable)).matches();
  }

  private Path snapshot() {
    String directory = environment.value(DIRECTORY).strip();
    return Path.of(
        directory.isEmpty() ? "/init-snapshot" : directory, environment.value(FILE_NAME).strip());
  }

  /// Why a restore that is asked for cannot take place.
  private Optional<String> obstacleToRestore(Settings settings) {
    var indirect =
        Stream.concat(OF_RESTORE.stream(), Stream.of(DISASTER_RECOVERY))
            .filter(name -> environment.isSet(name + "_FILE"))
            .map("%1$s_FILE is not read: give its content as %1$s"::formatted)
            .findFirst();
    if (indirect.isPresent()) {
      return indirect;
    }
    if (asks(DISASTER_RECOVERY)) {
      return Optional.of(
          DISASTER_RECOVERY
              + " restores nothing: name a backup in ETCD_INITIAL_SNAPSHOT, or set"
              + " ETCD_BACKUP_DIR and ETCD_AUTO_RESTORE=true, each with"
              + " ETCD_INITIAL_CLUSTER_STATE=auto");
    }
    if (!asks(FROM_SNAPSHOT)) {
      return Optional.empty();
    }
    if (!Files.isRegularFile(snapshot())) {
      return Optional.of(
          "%s needs a backup, but %s is no file: mount it in %s, and name it in %s"
              .formatted(FROM_SNAPSHOT, snapshot(), DIRECTORY, FILE_NAME));
    }
    return Optional.of(
            ("%s restores only a cluster that begins with one member: name only the first one in"
                    + " ETCD_INITIAL_CLUSTER of all members, and give them"
                    + " ETCD_INITIAL_CLUSTER_STATE=auto, with which the others add themselves."
                    + " Once they have, name all members, and remove the variable")
                .formatted(FROM_SNAPSHOT))
        .filter(_ -> settings.initialCluster().members().size() > 1);
  }

  private boolean hasPassword(Settings settings) {
    return !settings.security().auth().effectivePasswordFile(config).isEmpty()
        || !config.getString("sampo.auth.root-password").isEmpty();
  }

  private static boolean requiresCertificates(Settings settings) {
    return settings.security().clients().requiresClientCertificate()
        && Stream.concat(
                settings.listenClientUrls().stream(), settings.service().http().httpUrls().stream())
            .allMatch(HttpUrl::secure);
  }

  /// With another separator than `=`, the name of a setting ends in its value, which is left out.
  private Stream<String> unreadPasswords() {
    var settings =
        config.withOnlyPath("sampo").entrySet().stream()
            .map(Map.Entry::getKey)
            .filter(name -> !name.matches("sampo\\.auth\\.root-password(-file)?"))
            .map(name -> name.replace("\"", ""));
    return Stream.concat(
            environment.variables().keySet().stream().filter(environment::isSet), settings)
        .map(PASSWORD::matcher)
        .flatMap(name -> name.lookingAt() ? Stream.of(name.group()) : Stream.empty())
        .sorted()
        .map(name ->
            name
                + " does not enable authentication: set SAMPO_ROOT_PASSWORD or"
                + " SAMPO_ROOT_PASSWORD_FILE");
  }

  /// Bitnami's image demands a password by default, and etcd's never. So the demand needs a sign: a
  /// value other than yes, or a variable for the password that is empty.
  private Optional<String> missingPassword() {
    var sign =
        Stream.concat(
            Stream.of(ALLOW_NONE, ALLOW_NONE + "_FILE").filter(environment::isSet),
            Stream.of("ETCD_ROOT_PASSWORD", "ETCD_ROOT_PASSWORD_FILE")
                .filter(environment.variables()::containsKey));
    return sign.findFirst()
        .filter(_ -> !YES.matcher(environment.value(ALLOW_NONE)).matches())
        .map(name ->
            ("%s asks for authentication, but there is no password to enable it: set"
                    + " ETCD_ROOT_PASSWORD, or %s=yes")
                .formatted(name, ALLOW_NONE));
  }
}
