package sampo.cli.diagnose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.cli.connect.MemberReports;

/// The screen of a busy cluster fits a terminal. `wc -L` measures it, with the widths of the C
/// library.
@EnabledOnOs(OS.LINUX)
final class TopScreenTest {

  private static final List<String> NAMES =
      List.of(
          "사용자/",
          "用户".repeat(30),
          "cafe\u0301/",
          "😀🇫🇮⚡/",
          "\u1112\u1161\u11ab/",
          "ｗｉｄｅ:",
          "ที่นี่/",
          "e\u0301".repeat(60),
          "\u001b[2J\u009b\u202e",
          "/registry/pods/");

  private static List<String> screen(int members, int rows, int columns) {
    var answers = IntStream.range(0, members).mapToObj(TopScreenTest::member).toList();
    return TopScreen.of(new MemberReports.Answers(answers, Map.of())).lines(rows, columns);
  }

  private static MemberReports.Answer member(int number) {
    var load =
        "{requests: [%s], prefixes: [%s], clients: [%s], slowest: [%s]}"
            .formatted(
                each(i -> "{kind: 'LeaseTimeToLive%d', count: 600000}".formatted(i)),
                each(i -> "{prefixBase64: '%s', reads: %d}".formatted(key(i), 900_000 - i)),
                each(i -> "{address: '10.244.13.7:51234', user: '%s'}".formatted(NAMES.get(i))),
                each(i ->
                    ("{kind: 'DeleteRange', keyBase64: '%s', client: '10.244.13.7:51234',"
                            + " totalMicros: 1234567, stages: {disk: 1200000}}")
                        .formatted(key(i))));
    var health =
        "{member: 'etcd-%d', id: '%d', leader: '0', findings: []}".formatted(number, number);
    var history = "{series: {keys: [1500000], watchers: [4321], leases: [765]}}";
    return new MemberReports.Answer(
        "", Map.of("load", json(load), "health", json(health), "history", json(history)), 0);
  }

  private static String each(IntFunction<String> element) {
    return IntStream.range(0, NAMES.size()).mapToObj(element).collect(Collectors.joining(","));
  }

  private static String key(int index) {
    return Base64.getEncoder().encodeToString(NAMES.get(index).getBytes(UTF_8));
  }

  private static JsonObject json(String text) {
    return JsonParser.parseString(text).getAsJsonObject();
  }

  /// The columns of the widest line.
  private static int width(List<String> lines) throws IOException {
    var command = new ProcessBuilder("wc", "-L");
    command.environment().put("LC_ALL", "C.UTF-8");
    var process = command.start();
    try (var input = process.getOutputStream()) {
      input.write((String.join("\n", lines) + "\n").getBytes(UTF_8));
    }
    return Integer.parseInt(new String(process.getInputStream().readAllBytes(), UTF_8).strip());
  }

  @ParameterizedTest
  @CsvSource({"1", "3", "5", "7"})
  void everyTableIsOnAScreenOf80By24(int members) throws IOException {
    var lines = screen(members, 23, 80);
    assertThat(lines).hasSize(23);
    assertThat(width(lines)).isLessThanOrEqualTo(80);
    assertThat(String.join("\n", lines))
        .matches(
            "(?s)MEMBER .* WATCHERS +LEASES\netcd-0 \\* .* 1500000 .* 4321 +765\n.*"
                + "REQUESTS, LAST MINUTE .*LeaseTimeToLive.*KEYS BELOW .* WATCHERS\n사용자/ .*"
                + "CLIENTS .*SLOWEST .* DISK .* APPLY.*DeleteRange .* 1234\\.6 .* 1200\\.0 .*");
  }

  @ParameterizedTest
  @CsvSource({"60", "80", "140"})
  void theColumnsOfKeysInAnyScriptAreAligned(int columns) throws IOException {
    var table =
        screen(3, 100, columns).stream()
            .dropWhile(line -> !line.startsWith("KEYS BELOW"))
            .takeWhile(line -> !line.isEmpty())
            .toList();
    assertThat(table).hasSize(1 + NAMES.size());
    int expected = table.getFirst().length();
    for (var row : table) {
      assertThat(width(List.of(row))).as(row).isEqualTo(expected).isLessThanOrEqualTo(columns);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "keys: [], putsPerSecond: [] | - - - - - - - - -",
        "putsPerSecond: [0.3], readsPerSecond: [0], p99Micros: [0], bytesInUse: [20480]"
            + " | 0.3 0 - - - 0.020 - - -"
      })
  void neitherASmallNorAnUnknownValueIsZero(String series, String row) {
    var reports = new HashMap<>(member(1).answers());
    reports.put("history", json("{series: {" + series + "}}"));
    var answers = List.of(new MemberReports.Answer("", reports, 0));
    var lines = TopScreen.of(new MemberReports.Answers(answers, Map.of())).lines(99, 200);
    assertThat(lines.get(1).replaceAll(" +", " ")).isEqualTo("etcd-1 " + row);
  }

  @Test
  void aProgramGetsWholeNumbersOfWhichNoneIsWronglyZero() {
    var reports = new HashMap<>(member(1).answers());
    reports.put(
        "history",
        json("{series: {putsPerSecond: [0.3], readsPerSecond: [2.7], bytesInUse: [0]}}"));
    var answers =
        new MemberReports.Answers(List.of(new MemberReports.Answer("", reports, 0)), Map.of());
    assertThat(TopScreen.forPipe(answers).lines(99, 200).get(1).replaceAll(" +", " "))
        .isEqualTo("etcd-1 1 2 - - - 0 - - -");
  }

  @Test
  void noSizeIsExceeded() throws IOException {
    for (int size = 1; size < 130; size += 7) {
      var lines = screen(3, size / 3, size);
      assertThat(lines).hasSizeLessThanOrEqualTo(size / 3);
      assertThat(width(lines)).isLessThanOrEqualTo(size);
    }
  }

  @Test
  void neitherAKeyNorAUserControlsTheTerminal() {
    assertThat(String.join("", screen(1, 100, 200)))
        .contains("51234 \\u001b[2J\\u009b\\u202e")
        .doesNotContain("\u001b", "\u009b", "\u202e", "…\u0301");
  }
}
