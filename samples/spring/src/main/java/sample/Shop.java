package sample;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import sampo.client.Codec;
import sampo.client.KeySpace;
import sampo.client.SampoClient;
import sampo.coordination.PrefixCache;

/// A service of which any number of nodes can run. Spring closes its beans at shutdown.
@SpringBootApplication
@EnableScheduling
public class Shop {

  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }

  @Bean
  KeySpace<String, String> documents(SampoClient client) {
    return client.keySpace("documents/", Codec.UTF8, Codec.UTF8);
  }

  @Bean
  PrefixCache<String, String> cachedDocuments(KeySpace<String, String> documents) {
    return documents.cache();
  }
}
