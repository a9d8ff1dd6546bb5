package sampo.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import sampo.config.LogSettings;
import sampo.config.LogSettings.Format;
import sampo.config.LogSettings.Level;

/// etcd's log flags override the configuration of logback.
final class LoggingTest {

  private static final Logger OURS = LoggerFactory.getLogger("sampo.test");
  private static final Logger THEIRS = LoggerFactory.getLogger("org.example.test");

  @TempDir private Path folder;

  /// The log is that of the whole JVM, in which a connection of an earlier test may still be
  /// closing.
  @BeforeEach
  void dropTheLinesOfOtherThreads() {
    var test = Thread.currentThread();
    ((LoggerContext) LoggerFactory.getILoggerFactory())
        .addTurboFilter(
            new TurboFilter() {
              @Override
              public FilterReply decide(
                  Marker marker,
                  ch.qos.logback.classic.Logger logger,
                  ch.qos.logback.classic.Level level,
                  String format,
                  Object[] arguments,
                  Throwable failure) {
                return Thread.currentThread() == test ? FilterReply.NEUTRAL : FilterReply.DENY;
              }
            });
  }

  /// Restores the configuration for other tests.
  @AfterEach
  void restore() throws Exception {
    var context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    new ch.qos.logback.classic.util.ContextInitializer(context).autoConfig();
  }

  @Test
  void everyOutputGetsJson() throws IOException {
    Path one = folder.resolve("one.log");
    Path two = folder.resolve("two.log");
    Logging.configure(
        new LogSettings(Level.DEBUG, Format.JSON, List.of(one.toString(), two.toString())));
    OURS.debug("said \"so\"");
    THEIRS.debug("not to be heard");
    assertThat(Files.readAllLines(one)).isEqualTo(Files.readAllLines(two)).hasSize(1);
    var line = JsonParser.parseString(Files.readString(one)).getAsJsonObject();
    assertThat(line.get("level").getAsString()).isEqualTo("debug");
    assertThat(line.get("msg").getAsString()).isEqualTo("said \"so\"");
  }

  /// The fields are those that `TestServerJsonLogging` of etcd demands, and Kubernetes' tests read.
  @Test
  void aLineOfJsonHasTheFieldsOfEtcd() throws IOException {
    Path file = folder.resolve("file.log");
    Logging.configure(new LogSettings(null, Format.JSON, List.of(file.toString())));
    Logging.writeInBackground();
    OURS.atWarn()
        .addKeyValue("member", "m1")
        .addKeyValue("max", 7)
        .addKeyValue("on", true)
        .log("{} <b> of\n{}", 1, 2);
    OURS.error("failed", new IllegalStateException("why"));
    Logging.flush();
    var lines = Files.readAllLines(file);
    assertThat(lines).hasSize(2).first().asString().contains("\"msg\":\"1 <b> of\\n2\"");
    var warning = JsonParser.parseString(lines.getFirst()).getAsJsonObject();
    assertThat(warning.keySet())
        .containsExactly("level", "ts", "caller", "msg", "member", "max", "on");
    assertThat(lines.getFirst()).endsWith("\"member\":\"m1\",\"max\":7,\"on\":true}");
    assertThat(warning.get("level").getAsString()).isEqualTo("warn");
    assertThat(warning.get("ts").getAsString())
        .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z");
    assertThat(warning.get("caller").getAsString()).matches("process/LoggingTest.java:\\d+");
    var failure = JsonParser.parseString(lines.getLast()).getAsJsonObject();
    assertThat(failure.get("error").getAsString())
        .isEqualTo("java.lang.IllegalStateException: why");
    assertThat(failure.get("stacktrace").getAsString()).contains("LoggingTest.java:");
  }

  @Test
  void listsAreArraysAndTheReasonOfTheEndIsFatal() throws IOException {
    Path file = folder.resolve("file.log");
    Logging.configure(new LogSettings(null, Format.JSON, List.of(file.toString())));
    OURS.atError().addMarker(EtcdLogEncoder.FATAL).addKeyValue("urls", List.of("a", "b")).log("x");
    assertThat(Files.readString(file))
        .startsWith("{\"level\":\"fatal\",")
        .endsWith("\"msg\":\"x\",\"urls\":[\"a\",\"b\"]}\n");
  }

  private static List<String> stderrWith(String... outputs) {
    var usual = System.err;
    var written = new ByteArrayOutputStream();
    System.setErr(new PrintStream(written, true, StandardCharsets.UTF_8));
    try {
      Logging.configure(new LogSettings(Level.ERROR, Format.JSON, List.of(outputs)));
      OURS.error("first");
      OURS.error("second");
    } finally {
      System.setErr(usual);
    }
    return written.toString(StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void stderrHasTheReasonAndTheLinesOfAFileThatCannotBeOpened() throws IOException {
    var file = Files.createFile(folder.resolve("logs")).resolve("a.log").toString();
    for (var lines : List.of(stderrWith(file), stderrWith(file, "stderr"))) {
      assertThat(lines)
          .satisfiesExactly(
              line -> assertThat(line).contains("a.log cannot be opened", "\"level\":\"error\""),
              line -> assertThat(line).contains("first"),
              line -> assertThat(line).contains("second"));
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void stderrHasTheReasonAndTheLinesOfAFileOnAFullDisk() {
    assertThat(stderrWith("/dev/full"))
        .satisfiesExactly(
            line -> assertThat(line).contains("/dev/full cannot be written"),
            line -> assertThat(line).contains("first"),
            line -> assertThat(line).contains("second"));
    assertThat(stderrWith(folder.resolve("a.log").toString())).isEmpty();
  }

  @Test
  void aLevelAloneDoesNotChangeTheOutputs() {
    assertThat(OURS.isInfoEnabled()).isTrue();
    Logging.configure(new LogSettings(Level.ERROR, null, List.of()));
    assertThat(OURS.isWarnEnabled()).isFalse();
    assertThat(OURS.isErrorEnabled()).isTrue();
    assertThat(THEIRS.isWarnEnabled()).isTrue();
  }
}
