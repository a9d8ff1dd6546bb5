/// Ranges that are read in slices, so that neither the time of one step nor the memory depends on
/// the size of a range.
///
/// [sampo.state.mvcc.read.StoreRead] lists the steps. [sampo.state.mvcc.read.RangeSelection] has
/// etcd's rules for a range, and [sampo.state.mvcc.read.RowPins] keeps rows readable during a
/// compaction.
@NullMarked
package sampo.state.mvcc.read;

import org.jspecify.annotations.NullMarked;
