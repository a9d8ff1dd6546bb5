package sampo.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Gives the tests of a class a member of Sampo. It is a real member, with Raft and all services,
/// so that an application needs no mock.
///
/// ```java
/// The child process deletes its data when the JVM of the tests ends or is killed. The data of a
/// member in that JVM stay if it is killed.
///
/// @Sampo
/// class CartTest {
///   @Test
///   void aCartIsKept(SampoClient client) {
///     new Carts(client).add("42", "bread");
///     assertEquals(List.of("bread"), new Carts(client).of("42"));
///   }
/// }
/// ```
///
/// Constructors, tests and their `@Before` and `@After` methods can have these parameters:
///
/// | type | value |
/// |---|---|
/// | [sampo.client.SampoClient] | a client of all members, which ends with the class |
/// | [TestCluster] | the endpoints of all members; it stops the leader and expires sessions |
/// | [java.net.URI] | the client URL of the first member, for jetcd and other clients of etcd |
/// | `sampo.SampoNode` | the member itself, if it runs in the JVM of the tests |
///
/// - The members start before the first test of the class, at free ports of the loopback address,
///   and end after the last one. `@Nested` classes share them. Their data are in memory.
/// - Each test begins with all members running, and without keys. Revisions go on, and so do users,
///   roles and alarms: the tests of these should have a class of their own.
/// - The tests of the class run one after the other.
/// - The members run in a child process with a JDK 25: that of the tests, that of the environment
///   variable `JAVA25_HOME`, or one in the usual directories. With the artifact `sampo` on Java 25,
///   a single member runs in the JVM of the tests.
///
/// [SharedSampo] gives all classes one member.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith(SampoExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface Sampo {

  /// The number of members, at least 1. A cluster of 3 goes on after [TestCluster#stopLeader].
  int members() default 1;
}
