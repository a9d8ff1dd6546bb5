package sample;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;
import sampo.client.Codec;
import sampo.client.KeySpace;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;

/// The catalog of the shop. One import runs at a time, on whichever node.
@RestController
class Catalog {

  private final SampoClient client;
  private final RenewingSession session;
  private final KeySpace<String, String> documents;

  Catalog(SampoClient client, RenewingSession session) {
    this.client = client;
    this.session = session;
    this.documents = client.keySpace("documents/", Codec.UTF8, Codec.UTF8);
  }

  @GetMapping("/catalog")
  CompletionStage<ResponseEntity<String>> read() {
    return documents.get("catalog").thenApply(ResponseEntity::of);
  }

  /// Each response has a body, so that Spring flushes it. Tomcat's graceful shutdown waits only for
  /// the handler, and can close the connection before it has sent a response without a body.
  @PutMapping("/catalog")
  ResponseEntity<String> importFrom(InputStream upload) throws IOException {
    var waiting = session.lock("locks/import", Duration.ofSeconds(30));
    try (var lock = waiting.toCompletableFuture().join()) {
      var catalog = new String(upload.readAllBytes(), StandardCharsets.UTF_8);
      // The write has no effect if this node has lost the lock meanwhile.
      var write = client.transaction().ifHeld(lock).put(documents, "catalog", catalog).commit();
      return write.toCompletableFuture().join().succeeded()
          ? ResponseEntity.ok("imported")
          : ResponseEntity.status(HttpStatus.CONFLICT).body("the lock was lost: retry the import");
    }
  }
}
