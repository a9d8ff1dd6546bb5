/// The starter for Spring Boot 3.5 and 4. Applications use the properties and the beans that
/// `docs/guides/spring.md` describes, and [SampoClientBuilderCustomizer].
@NullMarked
package sampo.spring;

import org.jspecify.annotations.NullMarked;
