package sampo.cli.server;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;
import sampo.cli.process.Logging;
import sampo.config.Settings;
import sampo.config.flags.Configuration;

/// The lines of etcd's log about the process of a member. They are written only in the place of an
/// etcd. The member writes those about itself (`sampo.node` has `EtcdLog`).
final class EtcdLines {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Settings settings;
  private boolean isClosed;

  /// Writes the line in which etcd's operators look for the settings of a member.
  EtcdLines(Configuration configuration) {
    this.settings = configuration.settings();
    if (Logging.isUsuallyJson()) {
      var line = LOGGER.atInfo();
      for (var flag : configuration.flags().entrySet()) {
        line = line.addKeyValue(flag.getKey(), flag.getValue());
      }
      line.log("starting an etcd server");
    }
  }

  /// The member can serve any request.
  void ready() {
    if (Logging.isUsuallyJson()) {
      LOGGER.info("ready to serve client requests");
      for (var url : settings.listenClientUrls()) {
        LOGGER
            .atInfo()
            .addKeyValue("traffic", "grpc+http")
            .addKeyValue("address", url)
            .log(
                url.secure()
                    ? "serving client traffic securely"
                    : "serving client traffic insecurely; this is strongly discouraged!");
      }
    }
  }

  /// The member begins to stop.
  void closing() {
    log("closing etcd server");
  }

  /// The member has stopped. Whichever thread sees that first writes the line, and the other ones
  /// wait for it.
  synchronized void closed() {
    if (!isClosed) {
      isClosed = true;
      log("closed etcd server");
    }
  }

  private void log(String what) {
    if (Logging.isUsuallyJson()) {
      about(LOGGER.atInfo()).log(what);
    }
  }

  private LoggingEventBuilder about(LoggingEventBuilder line) {
    return line.addKeyValue("name", settings.name())
        .addKeyValue("data-dir", settings.dataDir())
        .addKeyValue("advertise-peer-urls", settings.initialAdvertisePeerUrls())
        .addKeyValue("advertise-client-urls", settings.advertiseClientUrls());
  }
}
