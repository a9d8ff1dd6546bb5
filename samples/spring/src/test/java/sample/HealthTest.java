package sample;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HealthTest extends ShopTestBase {

  @Test
  void theServiceIsUpWhileSampoServes() {
    assertThat(shop().get().uri("/actuator/health/sampo").retrieve().body(String.class))
        .contains("UP");
  }
}
