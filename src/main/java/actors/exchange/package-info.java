/// The actor that queries the other members outside of Raft ([Exchange]): for the hashes of their
/// stores ([HashProtocol]), and for their reports ([ReportProtocol]).
@NullMarked
package actors.exchange;

import org.jspecify.annotations.NullMarked;
