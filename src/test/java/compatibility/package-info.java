/// Tests that hold the promises of `docs/reference/compatibility.md`, with files that each release
/// has written to `src/test/resources/released`.
///
/// - [ReleasedDataTest] opens the data directories, backups, continuous archives and durable states
///   of all releases
/// - [NamesTest] looks for the settings, commands, options, variables, metrics and HTTP routes
/// - [OutputsTest] runs commands, and looks for the lines and values that they have printed
/// - [VersionsTest] checks where a member reports its version, and what it adds to etcd 3.7
/// - [ReleasedTestsTest] runs the tests of the last release against today's classes and program
/// - [MixedClientsTest] lets old and new Java clients share locks
/// - `process.UpgradeTest` replaces the members of each release under load
/// - `ops/build/PublicClasses.java` compares the public classes
///
/// To add a release, here number 5, do this right after `ops/release`
/// (`docs/internals/releasing.md`), while the program differs from its tag only by the version:
///
/// 1. Add its new commands to the end of the list in [Outputs] or to [KeptHistory], and its new
///    stored formats to [KeepRelease] and [ReleasedDataTest].
/// 2. Let [KeepRelease] write its files with the commands below. It needs `age`. Only `routes.txt`
///    is made by hand: a copy of the last one, with the new routes.
/// 3. Add the number to `ApplicationConfTest`, the commit of the tag to
///    `process.fixture.ReleasedJar` and `Program`, and a row to `docs/reference/compatibility.md`.
/// 4. Make it the last release of `process.UpgradeTest`. The previous one gets the tag `long`.
/// 5. Name it in [ReleasedTestsTest] and [MixedClientsTest], and empty `released-tests.patch`.
///
/// ```
/// mvn -q -Dfast -DskipTests package
/// mvn -q -Dfast -Dtest=KeepRelease -Drelease=5 -Dprocess.aot=false \
///   -Dprocess.classpath=target/sampo.jar test
/// ```
@NullMarked
package compatibility;

import org.jspecify.annotations.NullMarked;
