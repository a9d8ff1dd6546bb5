/// Keeps a full store from stopping the cluster. [sampo.service.space.SpaceGuard] stands before the
/// quota, and rejects new keys of a prefix that fills the store. Its
/// [sampo.service.space.Compactor] runs all automatic compactions, also those of the retention.
///
/// All decisions are made before a request is proposed, and the only entries are ordinary
/// compactions. So members of different releases, or with different flags, do not diverge.
@NullMarked
package sampo.service.space;

import org.jspecify.annotations.NullMarked;
