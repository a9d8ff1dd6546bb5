/// A member of Sampo for the tests of an application, with JUnit 5 or 6. Begin with [Sampo].
/// [SharedSampo] and [SharedMember] give all test classes of a JVM one member.
///
/// The application brings `junit-jupiter-api` itself.
///
/// Tests may run on Java 17. Only `EmbeddedMember` and `MemberHost` need Java 25, so the other
/// classes know these two only by name (`junit.classes` in `modules/server/pom.xml`).
@NullMarked
package sampo.junit;

import org.jspecify.annotations.NullMarked;
