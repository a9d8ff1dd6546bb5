/// The starter for Spring Boot 3.5 and 4. It has no public classes: applications use the properties
/// and the beans that `docs/guides/spring.md` describes.
@NullMarked
package sampo.spring;

import org.jspecify.annotations.NullMarked;
