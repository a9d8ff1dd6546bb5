package runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class EnvironmentTest {

  private static final Map<String, String> USER =
      Map.of(
          "PATH", "/bin",
          "ETCDCTL_ENDPOINTS", "production:2379",
          "SAMPO_DATA", "data",
          "SAMPO_SETUP", "off",
          "JAVA_TOOL_OPTIONS", "-Djavax.net.ssl.trustStore=own",
          "MAVEN_OPTS", "-Xmx1g",
          "https_proxy", "http://proxy:3128",
          "NO_PROXY", "intranet",
          "AWS_PROFILE", "production");

  @Test
  void commandsCanDownloadButGetNoSettingOfTheProgramsUnderTest() {
    assertThat(Environment.forCommands(USER))
        .doesNotContainKeys("ETCDCTL_ENDPOINTS", "SAMPO_DATA", "JAVA_TOOL_OPTIONS")
        .containsKeys("PATH", "SAMPO_SETUP", "https_proxy")
        .containsEntry("MAVEN_OPTS", "-Djavax.net.ssl.trustStore=own -Xmx1g")
        .containsEntry("no_proxy", "intranet,localhost,127.0.0.1,::1");
  }

  @Test
  void junitGetsOnlyVariablesThatItIsKnownToNeed() {
    assertThat(Environment.hiddenFromJunit(USER))
        .contains("https_proxy", "AWS_PROFILE")
        .doesNotContain("PATH", "MAVEN_OPTS", "TZ");
  }
}
