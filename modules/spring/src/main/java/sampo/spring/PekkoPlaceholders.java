package sampo.spring;

import java.lang.invoke.MethodHandles;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Opcodes;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import sampo.util.AbsentPekko;

/// Defines an empty interface for each type of Pekko that the client's methods name and that the
/// application lacks. Not for applications.
///
/// Class files for these types would hide the real ones, depending on the order of the class path.
/// A dependency on Pekko would double the starter's size, and stop an application that has another
/// version of it. The JVM defines a class only beside another one of its package, which is the
/// purpose of each `SampoAnchor`.
///
/// Spring may inspect the client's classes before it initializes them, so it runs this first.
public final class PekkoPlaceholders
    implements AbsentPekko, ApplicationContextInitializer<ConfigurableApplicationContext> {

  private static final String OBJECT = "Ljava/lang/Object;";

  /// Each type with its generic signature.
  private static final Map<String, String> TYPES =
      Map.of(
          "org.apache.pekko.NotUsed",
          OBJECT,
          "org.apache.pekko.actor.typed.ActorSystem",
          "<T:" + OBJECT + ">" + OBJECT,
          "org.apache.pekko.stream.javadsl.Source",
          "<Out:" + OBJECT + "Mat:" + OBJECT + ">" + OBJECT);

  /// For Spring and the JVM's service loader.
  public PekkoPlaceholders() {}

  @Override
  public void initialize(ConfigurableApplicationContext context) {
    supplyTypes();
  }

  @Override
  public void supplyTypes() {
    synchronized (TYPES) {
      TYPES.forEach(PekkoPlaceholders::defineIfAbsent);
    }
  }

  private static void defineIfAbsent(String name, String signature) {
    var loader = PekkoPlaceholders.class.getClassLoader();
    try {
      if (!ClassUtils.isPresent(name, loader)) {
        var anchor = Class.forName(ClassUtils.getPackageName(name) + ".SampoAnchor", false, loader);
        MethodHandles.privateLookupIn(anchor, MethodHandles.lookup())
            .defineClass(emptyInterface(name, signature));
      }
    } catch (ReflectiveOperationException | RuntimeException | LinkageError forbidden) {
      LoggerFactory.getLogger(PekkoPlaceholders.class)
          .warn(
              "reflection on SampoClient and KeySpace will fail without {}: add the dependency"
                  + " sampo:sampo-java ({})",
              name,
              forbidden.toString());
    }
  }

  private static byte[] emptyInterface(String name, String signature) {
    var type = new ClassWriter(0);
    int access = Opcodes.ACC_PUBLIC | Opcodes.ACC_INTERFACE | Opcodes.ACC_ABSTRACT;
    type.visit(Opcodes.V17, access, name.replace('.', '/'), signature, "java/lang/Object", null);
    type.visitEnd();
    return type.toByteArray();
  }
}
