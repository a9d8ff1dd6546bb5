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

/// As [Sampo], but the class uses the [SharedMember] of the JVM instead of a member of its own.
/// That is for an application that outlives the class, such as a cached Spring context.
///
/// - Keys that have a lease are not deleted before a test, so that the application keeps its locks
///   and its leadership.
/// - There is no parameter of type `SampoNode`, because the member runs in a child process.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith(SampoExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface SharedSampo {}
