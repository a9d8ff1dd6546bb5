package sample;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;
import sampo.client.KeySpace;
import sampo.client.SampoClient;
import sampo.coordination.FencedLock;
import sampo.coordination.LockLostException;
import sampo.coordination.PrefixCache;

/// The catalog of the shop. Each node has a copy, and one import runs at a time.
@RestController
class Catalog {

  private final SampoClient client;
  private final LockRegistry<FencedLock> locks;
  private final KeySpace<String, String> documents;
  private final PrefixCache<String, String> cache;

  Catalog(
      SampoClient client,
      LockRegistry<FencedLock> locks,
      KeySpace<String, String> documents,
      PrefixCache<String, String> cache) {
    this.client = client;
    this.locks = locks;
    this.documents = documents;
    this.cache = cache;
  }

  /// It waits only while the cache is stale.
  @GetMapping("/catalog")
  ResponseEntity<String> read() throws InterruptedException, TimeoutException {
    var view = cache.await(Duration.ofSeconds(10));
    return ResponseEntity.of(Optional.ofNullable(view.entries().get("catalog")));
  }

  /// Each response has a body, so that Spring flushes it. Tomcat's graceful shutdown waits only for
  /// the handler, and can close the connection before it has sent a response without a body.
  @PutMapping("/catalog")
  ResponseEntity<String> importFrom(InputStream upload) throws IOException, InterruptedException {
    FencedLock lock = locks.obtain("import");
    if (!lock.tryLock(30, TimeUnit.SECONDS)) {
      return ResponseEntity.status(HttpStatus.CONFLICT).body("another import is running");
    }
    try {
      var catalog = new String(upload.readAllBytes(), StandardCharsets.UTF_8);
      // The write has no effect if this node has lost the lock meanwhile.
      var write = client.transaction().ifHeld(lock.fence()).put(documents, "catalog", catalog);
      boolean isStored = write.commit().toCompletableFuture().join().succeeded();
      return isStored ? ResponseEntity.ok("imported") : lost();
    } finally {
      lock.unlock();
    }
  }

  @ExceptionHandler(LockLostException.class)
  ResponseEntity<String> lost() {
    return ResponseEntity.status(HttpStatus.CONFLICT).body("the lock was lost: retry the import");
  }
}
