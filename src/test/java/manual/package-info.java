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
package manual;
