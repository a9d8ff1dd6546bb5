package sampo.spring;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.aot.BeanInstanceSupplier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.Scope;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.InstanceSupplier;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.NestedExceptionUtils;
import sampo.client.KeySpace;
import sampo.client.SampoClient;

/// Lets a [SampoClient] and a [KeySpace] be beans of an application without Pekko.
///
/// Some methods of these classes have types of Pekko, so that reflection cannot list their methods
/// then. Spring lists those of each bean that it creates, to look for annotations. This scope calls
/// the bean method itself, and registers the result as a singleton. The classes are final and have
/// no annotations, so post-processors would have nothing to do.
final class UninspectedSingletons implements Scope {

  private static final String NAME = "sampo-singleton";

  private final DefaultListableBeanFactory beans;

  private UninspectedSingletons(DefaultListableBeanFactory beans) {
    this.beans = beans;
  }

  /// Keeps `spring.main.lazy-initialization` from looking for scheduled methods in these beans.
  static void settleLaziness(ConfigurableListableBeanFactory beans) {
    definitions(beans).forEach(bean -> bean.setLazyInit(bean.isLazyInit()));
  }

  /// Moves the beans into this scope. Spring's tests replace only singletons, so this comes later.
  static void adopt(ConfigurableListableBeanFactory beans) {
    beans.registerScope(NAME, new UninspectedSingletons((DefaultListableBeanFactory) beans));
    definitions(beans).forEach(bean -> bean.setScope(NAME));
  }

  private static List<BeanDefinition> definitions(ConfigurableListableBeanFactory beans) {
    return Stream.of(SampoClient.class, KeySpace.class)
        .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
        .filter(name -> !beans.containsSingleton(name) && !beans.isFactoryBean(name))
        .map(beans::getBeanDefinition)
        .toList();
  }

  @Override
  public Object get(String name, ObjectFactory<?> inspecting) {
    return beans.getSingleton(name, () -> create(RegisteredBean.of(beans, name)));
  }

  private Object create(RegisteredBean bean) {
    var definition = bean.getMergedBeanDefinition();
    Object created;
    try {
      created = Objects.requireNonNull(supplier(definition).get(bean), "the bean is null");
    } catch (Exception failed) {
      var reason = String.valueOf(NestedExceptionUtils.getMostSpecificCause(failed));
      throw new BeanCreationException(
          definition.getResourceDescription(), bean.getBeanName(), reason, failed);
    }
    if (created instanceof SampoClient client && !"".equals(definition.getDestroyMethodName())) {
      beans.registerDisposableBean(bean.getBeanName(), client::close);
    }
    return created;
  }

  private static InstanceSupplier<?> supplier(RootBeanDefinition definition) {
    var given = definition.getInstanceSupplier();
    if (given != null) {
      return given instanceof InstanceSupplier<?> aware ? aware : bean -> given.get();
    }
    var method =
        Objects.requireNonNull(
            definition.getResolvedFactoryMethod(), "the bean needs exactly one bean method");
    return BeanInstanceSupplier.forFactoryMethod(
        method.getDeclaringClass(), method.getName(), method.getParameterTypes());
  }

  /// The bean factory destroys the beans with its other singletons.
  @Override
  public @Nullable Object remove(String name) {
    return null;
  }

  @Override
  public void registerDestructionCallback(String name, Runnable callback) {}

  @Override
  public @Nullable Object resolveContextualObject(String key) {
    return null;
  }

  @Override
  public @Nullable String getConversationId() {
    return null;
  }
}
