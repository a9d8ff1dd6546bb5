/// Tests that hold the promises of `docs/compatibility.md`, with files that each release has
/// written to `src/test/resources/released`.
///
/// - [ReleasedDataTest] opens the data folders and the backups of all releases
/// - [NamesTest] looks for the settings, commands, options, variables, metrics and HTTP routes
/// - [OutputsTest] runs commands, and looks for the lines and values that they have printed
/// - [VersionsTest] checks where a member reports its version, and what it adds to etcd 3.7
/// - `process.UpgradeTest` replaces the members of each release under load
/// - `ops/build/PublicClasses.java` compares the public classes
///
/// At the commit of a release, [KeepRelease] writes its files, here for release 3. Before that, add
/// its new commands to the end of the list in [Outputs]. Only `routes.txt` is made by hand: a copy
/// of the last one, with the new routes. Then add the commit to `process.fixture.ReleasedJar`, and
/// a class to `process.UpgradeTest`.
///
/// ```
/// mvn -q -Dfast -DskipTests package
/// mvn -q -Dfast -Dtest=KeepRelease -Drelease=3 -Dprocess.aot=false \
///   -Dprocess.classpath=target/sampo.jar test
/// ```
@NullMarked
package compatibility;

import org.jspecify.annotations.NullMarked;
