package sampo.components;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// This class finds a part that stays open because another one has failed to close.
final class CloseStackTest {

  @Test
  void allPartsCloseInReverseOrderWhateverOthersThrow() {
    var closed = new ArrayList<String>();
    var stack = new CloseStack();
    stack.add(() -> closed.add("store"));
    stack.add(() -> {
      throw new NoClassDefFoundError("planted");
    });
    stack.add(() -> {
      throw new IOException("planted");
    });
    stack.add(() -> closed.add("ports"));

    stack.close();

    assertThat(closed).containsExactly("ports", "store");
  }
}
