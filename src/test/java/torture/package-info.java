/// Tests a cluster of real processes under load while faults are injected: members are killed,
/// paused and, where network namespaces are allowed, disconnected from each other. Afterwards the
/// history of the clients is judged.
///
/// `ops/test --all` has a short run of each of these commands, whose flags are in `TortureOptions`:
///
/// - `ops/torture --minutes 5` (`TortureRun`) has the workload and the checkers of `sampo verify`,
///   for linearizability, watches and leases. It adds clients that use `SampoClient`. It also adds
///   compactions and changes of permissions, which `sampo verify` must not make on a production
///   cluster. `sampo.tools.verify.Guarantee` lists the guarantees.
/// - `ops/torture --cuts 500` (`PowerCutRun`) cuts the power, and needs root.
/// - `ops/torture --clients 50` (`ClientRuns`) has applications with the Java client.
/// - `ops/torture --coordination 10` (`CoordinationRun`) has locks, latches and caches in JVMs of
///   their own.
///
/// Runs are in real time, so a seed chooses the faults, but not their moments. Each ends with a
/// `RunVerdict`. A violation fails the test at once. An inconclusive run is repeated, and the third
/// such attempt fails the test.
///
/// A run leaves out what its machine cannot do, such as slow syncs without `strace`, or Java 17
/// without that JDK. It prints that, but the summary of `ops/test` does not list it.
///
/// `--etcd` runs against etcd, without the calls of the Lock service. The workload avoids the bugs
/// of etcd that `sampo.tools.probe.Plan` names. The checkers report another one: before 3.4.34 and
/// 3.5.16, a watcher that starts at the compact revision misses deletions.
@NullMarked
package torture;

import org.jspecify.annotations.NullMarked;
