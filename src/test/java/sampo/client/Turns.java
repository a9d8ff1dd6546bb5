package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import sampo.coordination.Fence;
import sampo.coordination.LeaderLatch;

/// Records the calls of a latch's listener.
final class Turns implements LeaderLatch.Listener {

  final List<String> calls = new CopyOnWriteArrayList<>();
  final List<Fence> fences = new CopyOnWriteArrayList<>();
  volatile Runnable atGain = () -> {};
  volatile Runnable atLoss = () -> {};

  @Override
  public void gained(Fence fence) {
    fences.add(fence);
    calls.add("gained");
    atGain.run();
  }

  @Override
  public void lost() {
    calls.add("lost");
    atLoss.run();
  }

  /// Awaits this many calls, which must take turns.
  void await(int count) {
    RecipeRules.await(() -> calls.size() >= count);
    assertThat(String.join(" ", calls) + " ").matches("(gained lost )*(gained )?");
    assertThat(calls).hasSize(count);
  }
}
