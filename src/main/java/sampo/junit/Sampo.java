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
/// | [sampo.client.SampoClient] | a client of the member, which ends with the class |
/// | [java.net.URI] | the client URL of the member, for jetcd and other clients of etcd |
/// | [sampo.SampoNode] | the member itself, if it runs in the JVM of the tests |
///
/// - The member starts before the first test of the class, at free ports of the loopback address,
///   and ends after the last one. `@Nested` classes share it. Its data are in memory.
/// - Each test begins without keys. Revisions go on, and so do users, roles and alarms: the tests
///   of these should have a class of their own.
/// - The tests of the class run one after the other.
/// - On Java 25 the member runs in the JVM of the tests. On Java 17 to 24 it runs in a child
///   process with a JDK 25: that of the environment variable `JAVA25_HOME`, or one in the usual
///   directories.
///
/// [SharedSampo] gives all classes one member.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith(SampoExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface Sampo {}
