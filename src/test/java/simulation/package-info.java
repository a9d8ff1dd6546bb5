/// Deterministic simulation of a whole cluster, after FoundationDB and TigerBeetle. One thread runs
/// all members in virtual time. All randomness comes from one seed, so that a seed always gives the
/// same run.
///
/// The Raft roles, the applier, the lessor, the stores and the services for clients are the shipped
/// classes. Time, randomness, the network and the disks are simulated, and Pekko's actor system is
/// replaced by mailboxes and timers in virtual time.
///
/// A run ([simulation.Simulation]):
///
/// 1. The seed yields the [simulation.Weather]: the number of members, their limits, the delays,
///    and the kinds of faults.
/// 2. Clients send random requests while [simulation.Nemesis] injects faults. After each step the
///    checkers of the package `checkers` compare the state of the members with the properties of
///    Raft.
/// 3. The faults end. The cluster must serve every client again, and the members must converge.
/// 4. The responses are checked: those for keys for linearizability, those of leases and watches
///    against the log.
///
/// Where a thing is found:
///
/// - runs: [simulation.Simulation], with [simulation.LeaseSimulation] and
///   [simulation.WatchSimulation]; [simulation.Seeds] runs many, [simulation.Simulate] is the
///   program behind `ops/simulate`
/// - conditions of a run: [simulation.Chance], [simulation.Weather], [simulation.Climate],
///   [simulation.Focus]
/// - the cluster: [simulation.SimulatedCluster], [simulation.SimulatedMember],
///   [simulation.SimulatedActor], [simulation.SimulatedNetwork], [simulation.SimulatedDisk],
///   [simulation.EventQueue]
/// - faults: [simulation.Nemesis], [simulation.Fault]
/// - clients: [simulation.KeyClient], [simulation.LeaseClient], [simulation.WatchClient]; their
///   requests come from a [simulation.Workload] of [simulation.Capability]s
/// - scenarios: [simulation.Scenario] runs the files in `src/test/resources/scenarios`
/// - tests of the checks: [simulation.MutationTest] compiles known bugs into the shipped classes
///   ([simulation.Mutant]) and expects that some seed finds them; [simulation.UnitMutationTest]
///   does the same for bugs that a unit test must find
///
/// The gate runs 20 seeds, `ops/test --all` 500, and a release 5,000; the other workloads get a
/// share of that. `ops/simulate --seeds 10000 --focus LEASES` runs more, and prints the command
/// that reproduces a failure. `--climate` makes one kind of fault frequent.
///
/// To find further bugs that no test notices, run [PIT](https://pitest.org) by hand on a class and
/// its unit tests, without the tags `process`, `slow`, `long` and `seeds`. Use the mutators
/// `REMOVE_CONDITIONALS`, `CONDITIONALS_BOUNDARY`, `VOID_METHOD_CALLS` and
/// `EXPERIMENTAL_MEMBER_VARIABLE`, and a heap of 900 MB: a smaller one kills mutants falsely. Each
/// survivor that could lose a write, serve a stale read or break a lease gets a test.
@org.jspecify.annotations.NullMarked
package simulation;
