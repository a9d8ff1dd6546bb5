import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.Enum.EnumDesc;
import java.lang.invoke.LambdaMetafactory;
import java.lang.runtime.ObjectMethods;
import java.lang.runtime.SwitchBootstraps;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.ConstantDynamic;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/// Changes the jar of the program so that members and commands start faster.
///
/// The AOT cache of JDK 25 does not take everything, so this program changes:
///
/// - Classes whose lambda expressions are serializable. The Scala compiler makes nearly all of them
///   so, and javac does if the interface is serializable. The JVM would create some 700 classes at
///   each start. Afterwards these lambda expressions cannot be serialized. Only Java serialization
///   would do that, which is off.
/// - Classes for Java 5, such as those of picocli and LevelDB JNI. They get the stack map frames
///   that the verifier needs since Java 6.
/// - `equals` and `hashCode` of records, and `switch` over the classes of an object. The JVM would
///   create the code for each of them at its first use, which takes milliseconds: the first request
///   after a start uses a dozen. They become methods.
///
/// The configuration files lose their comments, which are four fifths of what a start would parse.
///
/// For the same reason, code that runs at startup avoids costly classes. For example, it calculates
/// with nanoseconds, because the arithmetic of `Duration` loads `BigDecimal`.
final class FastStart {

  private static final Pattern COMMENT = Pattern.compile("\\s*((#|//).*)?");

  private static final String FACTORY = Type.getInternalName(LambdaMetafactory.class);
  private static final String SERIALIZABLE_FACTORY = "altMetafactory";
  private static final String RECORDS = Type.getInternalName(ObjectMethods.class);
  private static final String SWITCHES = Type.getInternalName(SwitchBootstraps.class);

  /// The names of the methods of the JDK whose calls this program replaces.
  private static final Set<String> REPLACED =
      Set.of(SERIALIZABLE_FACTORY, "bootstrap", "typeSwitch");

  private static final Handle PLAIN_FACTORY =
      new Handle(
          Opcodes.H_INVOKESTATIC,
          FACTORY,
          "metafactory",
          "(Ljava/lang/invoke/MethodHandles$Lookup;Ljava/lang/String;Ljava/lang/invoke/MethodType;"
              + "Ljava/lang/invoke/MethodType;Ljava/lang/invoke/MethodHandle;"
              + "Ljava/lang/invoke/MethodType;)Ljava/lang/invoke/CallSite;",
          false);

  /// The limits of the new methods: two fields of eight bytes, and two parameters.
  private static final int MAX_STACK = 4;

  private static final int MAX_LOCALS = 2;

  private final ClassLoader program;
  private int lambdas;
  private int oldClasses;
  private int methods;

  private FastStart(ClassLoader program) {
    this.program = program;
  }

  /// @param args the jar to change, and the name that it then gets. A file of that name is never
  ///   written to, because members may be running from it.
  public static void main(String[] args) throws IOException {
    // The file system adds a time in UTC to each entry, which it derives from the local one. The
    // jar must not depend on the time zone of the build.
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
    Path jar = Path.of(args[0]);
    try (URLClassLoader program = new URLClassLoader(new URL[] {jar.toUri().toURL()});
        FileSystem files = FileSystems.newFileSystem(jar);
        Stream<Path> all = Files.walk(files.getPath("/"))) {
      var changes = new FastStart(program);
      all.filter(file -> file.toString().endsWith(".class")).forEach(changes::apply);
      for (String configuration :
          List.of("reference.conf", "application.conf", "sampo/config/application.conf")) {
        removeComments(files.getPath(configuration));
      }
      System.out.printf(
          "changed %,d lambda expressions, %,d methods and switches, and %,d classes for Java 5%n",
          changes.lambdas, changes.methods, changes.oldClasses);
    }
    Files.move(jar, Path.of(args[1]), StandardCopyOption.ATOMIC_MOVE);
  }

  /// Removes the lines that have only a comment.
  private static void removeComments(Path configuration) throws IOException {
    List<String> lines = Files.readAllLines(configuration);
    if (lines.stream().anyMatch(line -> line.contains("\"\"\""))) {
      throw new IOException(configuration + " has a text of several lines, which may contain #");
    }
    Files.write(
        configuration, lines.stream().filter(line -> !COMMENT.matcher(line).matches()).toList());
  }

  private void apply(Path file) {
    try {
      ClassReader read = new ClassReader(Files.readAllBytes(file));
      boolean isOld = read.readShort(6) < Opcodes.V1_6;
      if (isOld || isChanged(read)) {
        ClassWriter written = isOld ? new Verifiable() : new ClassWriter(0);
        read.accept(new Changes(written), isOld ? ClassReader.SKIP_FRAMES : 0);
        Files.write(file, written.toByteArray());
        oldClasses += isOld ? 1 : 0;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns whether the constant pool names one of the methods. This saves most of the time.
  private static boolean isChanged(ClassReader read) {
    char[] buffer = new char[read.getMaxStringLength()];
    for (int i = 1; i < read.getItemCount(); i++) {
      int item = read.getItem(i);
      boolean isNameAndType = item > 0 && read.readByte(item - 1) == 12;
      if (isNameAndType && REPLACED.contains(read.readUTF8(item, buffer))) {
        return true;
      }
    }
    return false;
  }

  private final class Changes extends ClassVisitor {

    /// The methods that the class gets, to be written after its own.
    private final List<Runnable> added = new ArrayList<>();

    private String owner = "";
    private boolean isInterface;

    Changes(ClassWriter written) {
      super(Opcodes.ASM9, written);
    }

    @Override
    public void visit(
        int version, int access, String name, String generics, String parent, String[] interfaces) {
      owner = name;
      isInterface = (access & Opcodes.ACC_INTERFACE) != 0;
      int verifiable = Math.max(version & 0xffff, Opcodes.V1_6);
      super.visit(verifiable, access, name, generics, parent, interfaces);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String type, String generics, String[] exceptions) {
      return new MethodVisitor(
          Opcodes.ASM9, super.visitMethod(access, name, type, generics, exceptions)) {
        @Override
        public void visitInvokeDynamicInsn(
            String method, String callSite, Handle factory, Object... arguments) {
          if (factory.getOwner().equals(FACTORY)
              && factory.getName().equals(SERIALIZABLE_FACTORY)
              && isPlain(method, Type.getReturnType(callSite), Arrays.asList(arguments))) {
            lambdas++;
            super.visitInvokeDynamicInsn(
                method, callSite, PLAIN_FACTORY, arguments[0], arguments[1], arguments[2]);
          } else if (factory.getOwner().equals(RECORDS) && !method.equals("toString")) {
            var fields = Arrays.stream(arguments).skip(2).map(Handle.class::cast).toList();
            call(callSite, code -> writeMethod(code, method, fields));
          } else if (factory.getOwner().equals(SWITCHES)
              && Arrays.stream(arguments).allMatch(label -> isClass(label) || isEnum(label))) {
            call(callSite, code -> writeSwitch(code, arguments));
          } else {
            super.visitInvokeDynamicInsn(method, callSite, factory, arguments);
          }
        }

        /// Calls a new method of the class instead.
        private void call(String type, Consumer<MethodVisitor> body) {
          String name = "fastStart$" + added.size();
          added.add(() -> add(name, type, body));
          super.visitMethodInsn(Opcodes.INVOKESTATIC, owner, name, type, isInterface);
        }
      };
    }

    private void add(String name, String type, Consumer<MethodVisitor> body) {
      methods++;
      int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
      MethodVisitor code = super.visitMethod(access, name, type, null, null);
      code.visitCode();
      body.accept(code);
      code.visitMaxs(MAX_STACK, MAX_LOCALS);
      code.visitEnd();
    }

    @Override
    public void visitEnd() {
      added.forEach(Runnable::run);
      super.visitEnd();
    }

    private void writeMethod(MethodVisitor code, String method, List<Handle> fields) {
      if (method.equals("equals")) {
        writeEquals(code, fields);
      } else {
        writeHashCode(code, fields);
      }
    }

    /// `equals(record, object)` as [ObjectMethods] specifies it.
    private void writeEquals(MethodVisitor code, List<Handle> fields) {
      Label differs = new Label();
      code.visitVarInsn(Opcodes.ALOAD, 1);
      code.visitTypeInsn(Opcodes.INSTANCEOF, owner);
      code.visitJumpInsn(Opcodes.IFEQ, differs);
      for (Handle field : fields) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, owner, field.getName(), field.getDesc());
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitTypeInsn(Opcodes.CHECKCAST, owner);
        code.visitFieldInsn(Opcodes.GETFIELD, owner, field.getName(), field.getDesc());
        Class<?> wrapper = wrapper(field);
        if (wrapper == null) {
          callStatic(code, Objects.class, "equals", "(Ljava/lang/Object;Ljava/lang/Object;)Z");
          code.visitJumpInsn(Opcodes.IFEQ, differs);
        } else {
          callStatic(code, wrapper, "compare", "(%1$s%1$s)I".formatted(field.getDesc()));
          code.visitJumpInsn(Opcodes.IFNE, differs);
        }
      }
      code.visitInsn(Opcodes.ICONST_1);
      code.visitInsn(Opcodes.IRETURN);
      code.visitLabel(differs);
      code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
      code.visitInsn(Opcodes.ICONST_0);
      code.visitInsn(Opcodes.IRETURN);
    }

    /// `hashCode(record)`, with the same results as those of the JDK.
    private void writeHashCode(MethodVisitor code, List<Handle> fields) {
      code.visitInsn(Opcodes.ICONST_0);
      for (Handle field : fields) {
        code.visitIntInsn(Opcodes.BIPUSH, 31);
        code.visitInsn(Opcodes.IMUL);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, owner, field.getName(), field.getDesc());
        Class<?> wrapper = wrapper(field);
        if (wrapper == null) {
          callStatic(code, Objects.class, "hashCode", "(Ljava/lang/Object;)I");
        } else {
          callStatic(code, wrapper, "hashCode", "(%s)I".formatted(field.getDesc()));
        }
        code.visitInsn(Opcodes.IADD);
      }
      code.visitInsn(Opcodes.IRETURN);
    }

    /// `typeSwitch(object, first)` as [SwitchBootstraps] specifies it: the number of the first
    /// label, from `first` on, that the object is an instance of or, for an enum constant, equals.
    private void writeSwitch(MethodVisitor code, Object[] labels) {
      Label notNull = new Label();
      code.visitVarInsn(Opcodes.ALOAD, 0);
      code.visitJumpInsn(Opcodes.IFNONNULL, notNull);
      code.visitInsn(Opcodes.ICONST_M1);
      code.visitInsn(Opcodes.IRETURN);
      code.visitLabel(notNull);
      code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
      for (int i = 0; i < labels.length; i++) {
        Label next = new Label();
        code.visitVarInsn(Opcodes.ILOAD, 1);
        code.visitIntInsn(Opcodes.SIPUSH, i);
        code.visitJumpInsn(Opcodes.IF_ICMPGT, next);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        if (labels[i] instanceof Type type) {
          code.visitTypeInsn(Opcodes.INSTANCEOF, type.getInternalName());
          code.visitJumpInsn(Opcodes.IFEQ, next);
        } else {
          ConstantDynamic label = (ConstantDynamic) labels[i];
          ConstantDynamic type = (ConstantDynamic) label.getBootstrapMethodArgument(1);
          String name = ((String) type.getBootstrapMethodArgument(1)).replace('.', '/');
          String constant = (String) label.getBootstrapMethodArgument(2);
          code.visitFieldInsn(Opcodes.GETSTATIC, name, constant, "L" + name + ";");
          code.visitJumpInsn(Opcodes.IF_ACMPNE, next);
        }
        code.visitIntInsn(Opcodes.SIPUSH, i);
        code.visitInsn(Opcodes.IRETURN);
        code.visitLabel(next);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
      }
      code.visitIntInsn(Opcodes.SIPUSH, labels.length);
      code.visitInsn(Opcodes.IRETURN);
    }

    private static boolean isClass(Object label) {
      return label instanceof Type;
    }

    /// Returns whether a label is `EnumDesc.of(ClassDesc.of("name"), "CONSTANT")`.
    private static boolean isEnum(Object label) {
      return label instanceof ConstantDynamic constant
          && constant.getBootstrapMethodArgumentCount() == 3
          && constant.getBootstrapMethodArgument(0) instanceof Handle creator
          && creator.getOwner().equals(Type.getInternalName(EnumDesc.class));
    }

    private static void callStatic(MethodVisitor code, Class<?> owner, String name, String type) {
      code.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(owner), name, type, false);
    }

    /// The class with the static methods for the type of a field; null for a reference.
    private static Class<?> wrapper(Handle field) {
      return switch (Type.getType(field.getDesc()).getSort()) {
        case Type.BOOLEAN -> Boolean.class;
        case Type.BYTE -> Byte.class;
        case Type.SHORT -> Short.class;
        case Type.CHAR -> Character.class;
        case Type.INT -> Integer.class;
        case Type.LONG -> Long.class;
        case Type.FLOAT -> Float.class;
        case Type.DOUBLE -> Double.class;
        default -> null;
      };
    }
  }

  /// Returns whether a lambda expression needs nothing that only `altMetafactory` can do, except to
  /// be serializable: no second interface, and no second method that anything could call.
  ///
  /// @param arguments those of `altMetafactory`: three types, the flags, and what the flags
  ///   announce
  private boolean isPlain(String method, Type type, List<Object> arguments) {
    int flags = (int) arguments.get(3);
    if ((flags & LambdaMetafactory.FLAG_MARKERS) != 0) {
      return false;
    }
    return (flags & LambdaMetafactory.FLAG_BRIDGES) == 0
        || arguments.subList(5, arguments.size()).stream()
            .noneMatch(bridge -> hasMethod(type, method, (Type) bridge));
  }

  private boolean hasMethod(Type type, String name, Type method) {
    try {
      return Arrays.stream(Class.forName(type.getClassName(), false, program).getMethods())
          .anyMatch(known ->
              known.getName().equals(name)
                  && Type.getMethodDescriptor(known).equals(method.getDescriptor()));
    } catch (ClassNotFoundException | LinkageError unknown) {
      return true;
    }
  }

  /// Adds the frames for the verifier.
  private final class Verifiable extends ClassWriter {

    Verifiable() {
      super(ClassWriter.COMPUTE_FRAMES);
    }

    @Override
    protected ClassLoader getClassLoader() {
      return program;
    }
  }
}
