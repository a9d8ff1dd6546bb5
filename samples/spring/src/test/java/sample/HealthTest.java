package sample;

import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

class HealthTest extends ShopTestBase {

  @Test
  void theServiceIsUpWhileSampoServes() {
    await()
        .ignoreExceptions()
        .until(
            () -> shop().get().uri("/actuator/health/sampo").retrieve().body(String.class),
            health -> health.contains("UP"));
  }
}
