package manual;

import java.util.List;

/// Clients that must not notice a procedure: a watch, the holder of a lock, and two that wait for
/// it.
final class Witnesses {

  /// The watch of etcdctl requires a leader, and so a slow election ends it, as with etcd. Only
  /// then it is opened again, after its last event.
  private static final String WATCH =
      """
      set -m; from=%2$d
      while ! etcdctl watch --prefix %1$s --rev $from >>events 2>ended && grep -q 'no leader' ended
      do
        until etcdctl get "$(grep ^%1$s events | tail -n 1)" -w fields >last; do sleep 1; done
        from=$(($(sed -n 's/^"ModRevision" : //p' last) + 1))
      done &>>errors &
      """;

  private Witnesses() {}

  /// Does some steps, in which the witnesses and the application use the endpoints of `members`.
  static void during(Site site, List<Integer> members, Runnable steps) {
    try (var shell = site.machines().open("witness", Trace.COMMANDS)) {
      String endpoints = site.machines().endpoints(members);
      site.writer().use(endpoints);
      var first = site.writer().awaitWrite();
      shell.run(
          ". %s/env; ETCDCTL_ENDPOINTS=%s; cd $(mktemp -d)".formatted(Writer.FILES, endpoints));
      shell.run(WATCH.formatted(Writer.PREFIX, first.revision()));
      for (int place = 1; place <= 3; place++) {
        shell.run("etcdctl lock --ttl 180 shop/lock >%d 2>>errors & p%1$d=$!".formatted(place));
        shell.await("etcdctl get --prefix shop/lock/ --keys-only | grep -c . | grep -x " + place);
      }
      site.withoutDowntime(steps);
      site.writer().paused(() -> hasEachEventOnce(shell, first));
      shell.await("etcdctl get \"$(<1)\" --keys-only | grep .");
      shell.run("kill -0 $p1 && kill -0 $p2 && kill -0 $p3 && ! grep . 2 3 && kill $p1");
      shell.await("grep . 2");
      shell.run("! grep . 3 && kill -- $(jobs -pr | sed s/^/-/) && wait");
      // A waiter that is ended leaves its key until its lease expires.
      shell.await("etcdctl del --prefix shop/lock/");
    }
  }

  private static void hasEachEventOnce(Shell shell, Ledger.Write first) {
    shell.await(
        ("cat ended; etcdctl get %s %s: --keys-only >keys"
                + " && diff <(grep . keys) <(grep ^%2$s events | LC_ALL=C sort)")
            .formatted(first.key(), Writer.PREFIX));
  }
}
