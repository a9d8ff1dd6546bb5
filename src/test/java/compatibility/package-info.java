/// Tests that hold the promises of `docs/reference/compatibility.md`, with files that each release
/// has written to `src/test/resources/released`.
///
/// - [ReleasedDataTest] opens the data directories, backups, continuous archives and durable states
///   of the last release, and [OlderDataTest] those of the others
/// - [ReleasedInstallationTest] starts a member from the files of `sampo init`, and renews them
/// - [NamesTest] looks for the settings, commands, options, variables, metrics, HTTP routes and
///   artifacts, and for the properties, beans and meters of the Spring Boot starter
/// - [OutputsTest] runs commands, and looks for the lines and values that they have printed
/// - [VersionsTest] checks where a member reports its version, and what it adds to etcd 3.7
/// - [ReleasedTestsTest] runs the tests of the last release against today's classes and program
/// - [MixedClientsTest] lets old and new Java clients share locks
/// - `process.UpgradeTest` replaces the members of each release under load
/// - `ops/build/PublicClasses.java` compares the public classes
///
/// The gate checks the names, the outputs, and most data of the last release. `ops/test --all` adds
/// the other data, and the upgrade from the last release and back. The tests with the tag `long`,
/// which `--release` adds, upgrade each release, mix clients, and run the tests of the last
/// release. A test that must build a release is skipped in a clone without its commit.
///
/// To add a release, here 0.7.0 with the number 7, do this right after `ops/release`
/// (`docs/internals/releasing.md`), while the tests still compile against its classes:
///
/// 1. Add the commit of the tag to `process.fixture.ReleasedJar`, the release to `Program`, and a
///    row to `docs/reference/compatibility.md`.
/// 2. Add its new commands to the end of the list in [Outputs] or to [KeptHistory], and its new
///    stored formats to [KeepRelease] and to the tests that open them.
/// 3. Let [KeepRelease] write its files with the commands below. They need `age`. Your branch has
///    the next version already, so they build the tag, with the tests of your branch.
/// 4. Add the new routes to its `routes.txt`.
/// 5. Give the previous release a class with the tag `long` in `process.UpgradeTest`.
/// 6. Add its new public packages to [ReleasedTestsTest], and remove all but the first paragraph
///    from `released-tests.patch`.
///
/// ```
/// git worktree add --detach ../released v0.7.0
/// cp -R src/test/java ../released/src/test
/// (cd ../released && mvn -q -Dfast -DskipTests package &&
///   mvn -q -Dfast -Dtest=KeepRelease -Drelease=7 -Dprocess.aot=false \
///     -Dprocess.classpath=target/sampo.jar test)
/// cp -R ../released/src/test/resources/released/7 src/test/resources/released
/// cp src/test/resources/released/6/routes.txt src/test/resources/released/7
/// git worktree remove --force ../released
/// ```
@NullMarked
package compatibility;

import org.jspecify.annotations.NullMarked;
