package sampo.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.client.SampoClient;

/// The example of a test in `docs/guides/testing.md`. Only it finds that this example fails. It
/// runs in real time, as [SampoTest] does.
@Tag("slow")
@Sampo
class CartsTest {
  @Test
  void aCartIsKept(SampoClient client) {
    var carts = new Carts(client);
    carts.add("42", "bread");
    assertEquals(List.of("bread"), carts.of("42"));
  }
}
