/// The audit log: who did what to which key, as lines of JSON without values.
/// docs/guides/security.md describes it for operators.
///
/// 1. Every transport passes its requests through `sampo.api.Interceptor`.
/// 2. [sampo.monitoring.audit.AuditLog#begin] decides whether a request is recorded, and keeps its
///    keys.
/// 3. When the request has ended, its line goes into a queue in memory.
/// 4. A thread writes the queue to an [sampo.monitoring.audit.AuditFile] ten times a second.
///
/// The rows of `sampo.api.Rpcs` say which methods are recorded. A request that cannot be decoded
/// leaves no line, and neither does a call of an embedding application to `SampoNode.kv()` or
/// `leases()`. A member that is killed loses the lines of its last 0.1 s.
@NullMarked
package sampo.monitoring.audit;

import org.jspecify.annotations.NullMarked;
