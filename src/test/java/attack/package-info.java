/// Hostile clients, peers, operators and machines against real members. Each class tries one kind
/// of attack. `ops/test --all` runs them, and those with the tag `long` only in a release;
/// `ops/test -Dtest=HoardTest` runs one.
///
/// The lists name the limits of the threat model, each with the tests that try to break it, also
/// those of other packages.
///
/// **The client port**
///
/// - A request is validated before it enters the log, and what it may read is limited:
///   `LogEntriesTest`, `ManyKeysTest`, `sampo.state.apply.ApplyCostTest`.
/// - Decoding takes linear time, also of long numbers and deep nesting, and a client writes no
///   stack trace into the log: `CostlyRequestsTest`, `fuzz.CostTest`.
/// - A flood of HTTP/2 frames closes its connection: `sampo.api.grpc.Http2LimitsTest`. So do
///   HTTP/1.1 requests of ambiguous length, endless lines, and responses that are never read:
///   `HttpAbuseTest`.
/// - Clients share a memory budget. Beyond it, requests wait or are rejected, and acknowledged
///   writes stay: `MemoryTest`, `HoardTest`, `ManyClientsTest`.
/// - A client that holds memory must keep a minimum rate, and finish within a total time:
///   `sampo.api.grpc.call.ArrivalTimeoutTest`, `sampo.memory.ClientWaitsTest`. One that stays
///   within both can still make the large requests of others wait.
/// - Small writes that fill the memory with revisions raise NOSPACE: `IndexMemoryTest`.
/// - A member accepts fewer connections than it may open files: `sampo.api.ConnectionLimitTest`.
/// - A watch ends when its permission is revoked: `RightsTest`, `sampo.api.grpc.StreamAuthTest`.
/// - No transport avoids the audit log: `process.AuditTest`, `architecture.InterceptorRulesTest`.
/// - The audit log and `sampo top` escape control characters in keys and names:
///   `sampo.monitoring.audit.AuditLogTest`, `sampo.cli.diagnose.TopScreenTest`.
///
/// **Stale logins**
///
/// A member without a leader checks passwords against its own copy of the users, which may be
/// stale. `sampo.service.StaleLoginsTest` and `sampo.cli.OutageTest` try these limits:
///
/// - Such a login reads and writes no keys.
/// - Its token ends with the outage, after its TTL, or when the member applies a change of the
///   user.
/// - Guesses of passwords have the limit and the audit log of all logins.
/// - Only the permission for exactly `sampo:monitor` allows monitoring, and a monitor sees no keys.
///
/// **The web page**
///
/// - It shows nothing about keys that the user may not read, and its undo has only the user's
///   permissions: `KeyPermissionsTest` and `UndoRequestsTest` in `sampo.api.dashboard`.
/// - Another web site cannot frame it, send its requests, or reach it under its own host name:
///   `DashboardTest` and `BrowserChecksTest` in that package.
/// - It shows markup in keys and values as text: `process.DashboardPageTest`.
///
/// **The peer port**
///
/// - Even without TLS, a member rejects members of another cluster, and messages that are not of
///   its protocol. A stranger neither joins the Pekko cluster nor removes members from it:
///   `PeerPortTest`, `sampo.node.PekkoClusterTest`.
/// - Idle connections and unfinished or huge frames leave room for members: `PeerConnectionsTest`.
/// - With a secret, nobody connects without it, and that of applications makes no member:
///   `PeerSecretTest`.
/// - The fingerprint of a secret tells less than any handshake: `sampo.tls.SharedSecretTest`.
/// - Ever more registrations for retried writes evict other clients, which register again:
///   `sampo.state.apply.WriterTableTest`, `sampo.client.SampoClientTest`.
///
/// **The disk**
///
/// - On a full disk, writes are rejected and reads continue: `DiskTest`.
/// - A member never serves a corrupt value: `FlippedBitsTest`, `DataDirectoryTest`.
/// - It rejects the files of another member or cluster, and only its user can read its own:
///   `DataDirectoryTest`.
/// - A kill or a power cut loses no acknowledged write: `process.KillTest`, `process.KillAllTest`,
///   `torture.PowerCutTest`, and the package `simulation`.
///
/// **Backups**
///
/// - With `--backup-recipient`, a reader of the bucket learns only the names and sizes of files:
///   `process.RemoteBackupsTest`.
/// - A changed or truncated file fails to decrypt: `sampo.backup.destination.EncryptionTest`.
/// - An upload that the network changes is not stored, a download never mixes two versions, and
///   requests to a silent object store time out: `sampo.backup.destination.BucketDestinationTest`.
///
/// **Mistakes of operators, and bugs**
///
/// - Members with different limits all store a write that one has accepted: `UnequalLimitsTest`.
/// - A member catches up after a long absence, and starts with a journal that is larger than its
///   heap: `LaggingMemberTest`, `LargeJournalTest`.
/// - A wrong flag, directory or certificate fails the startup with its cause and what to do:
///   `sampo.cli.RefusalsTest`.
/// - An entry that meets a bug on all members is rejected and ends none:
///   `simulation.PlantedBugTest`.
@NullMarked
package attack;

import org.jspecify.annotations.NullMarked;
