/// Runs one application on Pekko with and without `sampo-cluster.conf`, through the same faults.
///
/// The application (`process.availability.app`) has sharded durable counters, event-sourced
/// ledgers, a durable singleton behind proxies, and remembered entities. It runs as four or five
/// processes in network namespaces: once with `sampo-cluster.conf`, and once as the *twin*, with
/// Pekko's resolver and three processes of etcd on the first three hosts. That is the newest etcd
/// if the stage `tools` has built it, and otherwise the one in the `PATH`.
///
/// A seed gives both the same three `Step`s, out of crashes, pauses, partitions, outages of the
/// store, a scale-out and a rolling restart. `stable-after` is 7 s and a fault lasts 25 s; in a
/// series with the suffix `-defaults`, 20 s and 55 s. The series `outages` has three outages and no
/// other fault. A node that Pekko ends is counted, and started again.
///
/// `Callers` ask through every node that is up, five times a second. The *time without service*
/// weights each moment by the share of its requests that had no reply within 2 s. It is printed,
/// and decides nothing. `AvailabilityTest` fails if
///
/// - Sampo's cluster has ended more nodes than the twin,
/// - an acknowledged count is lost or given twice,
/// - after a step, a counter does not respond through some node, or a remembered entity does not
///   run exactly once, or
/// - the state or the journal of a ledger lacks an acknowledged event, has one that was not sent,
///   or has a gap or a repeat.
///
/// `ops/test --all` runs one fixed series, a restore from the archive, the adoption by a running
/// cluster, and the upgrade of a cluster of the last release. This command runs other `Series`;
/// with `-Davailability.subject=RELEASED`, it compares the last release with the twin:
///
/// ```
/// ops/test -Dtest='AvailabilityTest#sampoDowns*' -Davailability.series=0,1,2,3-defaults
/// ```
///
/// A `Trial` takes one `Setup` through one series, on its `Hosts`.
package process.availability;
