/// Compares Sampo with a real etcd: both get the same requests, and their answers must be the same.
/// The tests are tagged `process`, because both servers run as processes.
///
/// How an answer is compared:
/// 1. A [differential.script.Script] generates the next [differential.step.Step] from a seed and
///    the earlier answers.
/// 2. If the installed etcd 3.4 cannot perform the step, a [Difference] prescribes the answer.
///    Otherwise etcd performs the step.
/// 3. Sampo performs the step at the same time. Ids in the request are translated for each system
///    by [differential.step.IdAliases].
/// 4. [differential.step.Normalization] and [differential.step.Headers] remove from both answers
///    the values that differ between clusters, and [SortTies] removes the order that etcd does not
///    specify.
/// 5. If the answers still differ, [Comparison] looks for a [Difference] that explains them.
/// 6. If there is none, the step is reported as a disagreement, and the test fails.
/// 7. The script receives the expected answer and generates the next step.
///
/// `ops/test -Dtest=AllServicesTest` is the long run, and `-Ddifferential.seed=N` gives other
/// requests. The comment of each test names the property for its length.
///
/// Where a thing is found:
/// - the tests: [DifferentialTest] (KV), [ServicesTest] (the other services),
///   [DifferentialClusterTest] (KV with three members), [MembersTest] (changes of the members),
///   [AllServicesTest] (100,000 calls)
/// - the tests of the comparison itself: [ComparisonTest], [SelfComparisonTest]
/// - all known differences between Sampo and etcd 3.4: [Difference]
/// - the scripts, one for each service: [differential.script], most of them listed in [Service]
/// - the steps, and the calls and streams they make: [differential.step]
@NullMarked
package differential;

import org.jspecify.annotations.NullMarked;
