/// The program behind `ops/test`. Maven builds, JUnit selects tests by their tags, and exit codes
/// decide what has failed. This package only orders the stages, and sums up their results.
///
/// [TestRun] runs the [Stage]s that its [Options] select, in their [Order]. [Steps] has the
/// commands of each stage, [StageRun] starts them, and [Summary] lists the [Result]s.
/// [FinishedStages] keeps these for a run that continues this one, as long as the [Inputs] of their
/// stage stay the same.
///
/// `ops/test` starts the program from its sources before anything is built, so it uses only the
/// JDK. `ResultListener`, a fixture in the client's module, reports from the JVMs of the tests.
///
/// A run has these limits:
///
/// - Within a stage, a failure in one Maven module leaves out the tests of the later modules.
/// - `-Dtest=A,B` ignores a name that matches no class, as long as another one matches.
/// - A test that hangs fails a stage of the gate after an hour. In the other stages, only its own
///   timeout ends it.
/// - Single tests that Go skips are noticed only with `--release`.
/// - A failed test keeps its files, so only a whole run that passes shows that no test leaves any
///   behind.
package runner;
