package sampo.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.util.ClassUtils;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;

/// Makes Spring close the sessions and clients of a context after its other beans.
///
/// Spring does that only for beans that depend on them. An executor does not, but the tasks that it
/// finishes at its end may lock and write. So every bean that has an end becomes their dependent,
/// in the order in which Spring would close it, except for those that they depend on themselves.
record ClosingOrder(ConfigurableApplicationContext context)
    implements ApplicationListener<ContextClosedEvent> {

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (!event.getApplicationContext().equals(context)) {
      return;
    }
    var beans = context.getBeanFactory();
    var last =
        Stream.of(RenewingSession.class, SampoClient.class)
            .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
            .toList();
    var needed = new HashSet<String>();
    last.forEach(name -> addWithDependencies(name, beans, needed));
    var others = new ArrayList<>(List.of(beans.getSingletonNames()));
    Collections.reverse(others);
    others.removeIf(name -> needed.contains(name) || !hasEnd(name, beans));
    last.forEach(name -> others.forEach(other -> beans.registerDependentBean(name, other)));
  }

  private static void addWithDependencies(
      String name, ConfigurableListableBeanFactory beans, Set<String> names) {
    if (names.add(name)) {
      for (var dependency : beans.getDependenciesForBean(name)) {
        addWithDependencies(dependency, beans, names);
      }
    }
  }

  /// Spring forgets a dependent when it destroys that, so other beans are left alone.
  private static boolean hasEnd(String name, ConfigurableListableBeanFactory beans) {
    if (!beans.containsBeanDefinition(name)) {
      return false;
    }
    var bean = beans.getSingleton(name);
    if (bean instanceof DisposableBean || bean instanceof AutoCloseable) {
      return true;
    }
    if (bean == null
        || !(beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
      return false;
    }
    var method = Objects.requireNonNullElse(definition.getDestroyMethodName(), "");
    boolean hasMethod =
        method.equals(AbstractBeanDefinition.INFER_METHOD)
            ? Stream.of("close", "shutdown")
                .anyMatch(inferred -> ClassUtils.hasMethod(bean.getClass(), inferred))
            : !method.isEmpty();
    return hasMethod || !definition.getExternallyManagedDestroyMethods().isEmpty();
  }
}
