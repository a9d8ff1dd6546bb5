/// A member of Sampo for the tests of an application, with JUnit 5 or 6. Begin with [Sampo].
/// [SharedSampo] and [SharedMember] give all test classes of a JVM one member. [TestCluster] stops
/// the leader and expires sessions.
///
/// The application brings `junit-jupiter-api` itself.
///
/// Tests may run on Java 17. Only `EmbeddedMember` and `MemberHost` need Java 25 and the server, so
/// the other classes know these two only by name (`junit.classes` in `modules/server/pom.xml`). The
/// artifact `sampo` has all classes, and `sampo-junit` has the others.
@NullMarked
package sampo.junit;

import org.jspecify.annotations.NullMarked;
