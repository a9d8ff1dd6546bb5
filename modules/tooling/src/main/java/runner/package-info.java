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
package runner;
