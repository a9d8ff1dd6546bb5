package sample;

import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.web.client.RestClient;
import sampo.junit.SharedMember;
import sampo.junit.SharedSampo;

/// All subclasses share one Spring context, and so one member.
@SharedSampo
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
abstract class ShopTestBase {

  @LocalServerPort int port;

  @DynamicPropertySource
  static void sampo(DynamicPropertyRegistry properties) {
    properties.add("sampo.endpoints", SharedMember::url);
  }

  RestClient shop() {
    return RestClient.create("http://127.0.0.1:" + port);
  }
}
