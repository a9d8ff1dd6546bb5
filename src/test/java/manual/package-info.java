/// The test of the manual: one cluster from the Debian package lives through the procedures of the
/// guides, on [Machines] with a real systemd.
///
/// A [Procedure] causes a fault or a change, and lets the [Operator] follow a [Recipe]. The
/// commands come from the [Page]s and from the output of Sampo. A [Writer] runs meanwhile, and its
/// [Ledger] knows which writes must exist. The [Checks] follow each procedure, and [Life] runs an
/// order of them.
///
/// A block runs in the administrator's shell, unless the text before it ends with "On machine 1:",
/// "On machines 2 and 3:" or "On each machine:". Blocks with `kubectl` or `helm` do not run, and
/// neither does output, whose language is `text`. [Page] says how recipes share a step.
///
/// `CoverageTest`, in the gate, fails if no procedure runs a block, or if a procedure names one
/// that is gone.
///
/// The machines boot systemd and sshd in namespaces, so the test needs root, `systemd-nspawn` and
/// apt. Their disks are in memory and keep unsynced data; `torture.PowerCutTest` loses those.
///
/// ```
/// ops/test --stage manual [-Dmanual.seed=N] [-Dmanual.procedures=removal,switchover]
/// ops/test --stage manual -Dmanual.procedures=all    # also the rare ones
/// ```
///
/// `ops/test --all` runs the usual procedures in one fixed order. A release runs all of them in
/// another one, and plants the loss of a write, which the checks must find. The nightly workflow
/// takes a new order each night. The logs are in `target/manual`.
package manual;
