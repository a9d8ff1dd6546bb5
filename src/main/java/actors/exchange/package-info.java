/// Actors that query the other members outside of Raft: for the hashes of their stores
/// ([HashExchange]), and for their reports ([ReportExchange]).
@NullMarked
package actors.exchange;

import org.jspecify.annotations.NullMarked;
