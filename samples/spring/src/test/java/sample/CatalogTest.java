package sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import sampo.client.SampoClient;

class CatalogTest extends ShopTestBase {

  @Test
  void anImportIsStored(@Autowired SampoClient client) {
    var response = shop().put().uri("/catalog").body("bread").retrieve();
    assertThat(response.body(String.class)).isEqualTo("imported");
    assertThat(client.get("documents/catalog").toCompletableFuture().join().getCount()).isOne();
    await()
        .ignoreExceptions()
        .until(() -> shop().get().uri("/catalog").retrieve().body(String.class), "bread"::equals);
  }
}
