package sampo.tools.copy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Records what an import reports, and lets a test act on it.
final class Report implements Copy.Listener {

  /// Receives "copying" or "comparing" after each page.
  Consumer<String> afterPage = _ -> {};

  /// Receives the revision of the source.
  LongConsumer whenEqual = _ -> {};

  final List<String> users = new ArrayList<>();
  long equalKeys = -1;
  long followed;

  @Override
  public void onProgress(String work, double done) {
    if (!work.equals("leases")) {
      afterPage.accept(work);
    }
  }

  @Override
  public void onCopied(long keys, int leases) {}

  @Override
  public void onUsersAdded(List<String> names) {
    users.addAll(names);
  }

  @Override
  public void onEqual(long keys, long revision) {
    equalKeys = keys;
    whenEqual.accept(revision);
  }

  @Override
  public void onFollowing(long revision) {
    followed = revision;
  }
}
