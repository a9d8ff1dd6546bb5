/// Arbitrary bytes for each decoder that reads the input of clients or peers.
///
/// - `Target`: the decoders, and the rules that hold for any input
/// - `Fuzz`: the entry for Jazzer, which searches for inputs that break a rule (`ops/fuzz`)
/// - `CorpusTest`: the inputs that once did, below `src/test/resources/fuzz`
/// - `CostTest`: the cost of an input grows no faster than its length
///
/// The gate only replays the stored inputs. `ops/fuzz --minutes 10 [--target JSON]` searches for
/// new ones, guided by coverage.
@NullMarked
package fuzz;

import org.jspecify.annotations.NullMarked;
