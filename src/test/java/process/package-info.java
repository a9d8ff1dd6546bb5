/// Tests of members as processes, with real ports and a real disk, used through etcdctl, jetcd,
/// HTTP and gRPC.
///
/// All classes are tagged `process` and run in `ops/test --all`. Those tagged `smoke` run in
/// `ops/test` too, and those tagged `long` only in `ops/test --release`. One class is run by its
/// name: `mvn -Dfast -Dtest=KillTest test`.
///
/// Where a thing is found:
/// - start, flags and errors at the start: [StartTest], [LostDataTest], [TlsTest], [UserFlagTest]
/// - members that are killed, stopped or suspended under load: [KillTest], [KillAllTest],
///   [TerminateTest], [PauseTest], [PeerFailureMetricsTest]
/// - members of the last release and of this build in one cluster: [UpgradeTest]
/// - damaged stores; disks that stall or fail: [CorruptionTest], [PeriodicCheckTest],
///   [StalledDiskTest], [BrokenDiskTest]
/// - invalid requests and malformed input: [BadRequestTest], [GarbageTest]
/// - HTTP, health checks and metrics: [HttpTest], [HttpBesideEtcdTest], [MetricsDocumentTest]
/// - etcdctl: [EtcdctlTest], [EtcdctlMaintenanceTest], [EtcdctlOutputTest] with [EtcdctlScript],
///   [EtcdctlMirrorTest], [EtcdctlPerfTest]
/// - jetcd: [JetcdLeaseTest], [JetcdSessionsTest], [JetcdMaintenanceTest]; keys, watches and logins
///   are in `sampo.api.grpc.JetcdTest`
/// - the leases of a Pekko cluster: [SingletonLeaseTest]
/// - leases through all clients: [LeaseTest]
/// - clusters, clients and load for all of these: [process.fixture]
///
/// Starting a member costs CPU time, and `ops/test` keeps two cores busy most of the time. A test
/// therefore becomes faster by doing less:
///
/// - Add it to a class that has a cluster, use `Cluster.shared()`, or run the member in the test's
///   JVM (`sampo.fixture`).
/// - Send only enough requests and data to reach the limit under test, and lower that limit with a
///   setting.
/// - Give members whose users log in often `--bcrypt-cost=4`.
/// - Test a time limit in virtual time, as `simulation.FailoverTimeTest` does, and a process only
///   by what it does or logs.
/// - Give rarer cases the tag `long`. After a change of their feature, run them by the name of
///   their class.
@NullMarked
package process;

import org.jspecify.annotations.NullMarked;
