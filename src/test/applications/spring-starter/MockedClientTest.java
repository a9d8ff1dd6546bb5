package starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.when;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import sampo.client.SampoClient;

/// An application whose client is a mock starts without a member, and without endpoints.
@SpringBootTest(
    classes = MockedClientTest.Application.class,
    properties = "spring.main.log-startup-info=false")
class MockedClientTest {

  @EnableAutoConfiguration
  static class Application {}

  @MockitoBean SampoClient client;

  @Test
  void theBeanIsTheMock(@Autowired ApplicationContext context) throws Exception {
    when(client.leader("job")).thenReturn(CompletableFuture.completedStage(Optional.empty()));
    var leader = context.getBean(SampoClient.class).leader("job");
    assertThat(leader.toCompletableFuture().join()).isEmpty();
    var health = context.getBean("sampoHealthIndicator");
    var indicator = health.getClass().getInterfaces()[0]; // its package differs between versions
    assertThat(indicator.getMethod("health").invoke(health)).asString().startsWith("UNKNOWN");
  }
}
