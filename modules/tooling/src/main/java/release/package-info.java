/// The program behind `ops/release`, which `docs/internals/releasing.md` describes.
///
/// [Request] is the command line, [Release] has the steps, [Preconditions] the reasons to reject a
/// release, [Sources] the places of the version, and [Artifacts] the builds.
///
/// `ops/release` starts the program from its sources, so it uses only the JDK.
package release;
