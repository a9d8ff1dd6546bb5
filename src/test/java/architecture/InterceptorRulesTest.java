package architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaCodeUnitReference;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.api.Interceptor;
import sampo.api.MemberServices;
import sampo.api.Rpcs;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.service.request.Caller;

/// No transport reaches a service or the store past the [Interceptor], so none can forget the audit
/// log. The rules hold for every package below `sampo.api`, also for one that is added.
final class InterceptorRulesTest {

  private static final Set<String> SERVICES =
      Arrays.stream(MemberServices.class.getRecordComponents())
          .map(RecordComponent::getType)
          .filter(type -> type != Interceptor.class)
          .map(Class::getName)
          .collect(Collectors.toSet());

  private static final List<JavaClass> TRANSPORTS = transports();

  private static List<JavaClass> transports() {
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    return List.copyOf(
        new ClassFileImporter().importPath("modules/member/target/classes/sampo/api"));
  }

  /// The one exception reads a key for `/health`, and shows nothing of it.
  @Test
  void transportsOnlyHandTheMethodsOfServicesToTheInterceptor() {
    assertThat(bypasses(TRANSPORTS)).containsExactly("MemberHealth.read: range");
  }

  /// The methods in the rows of `Rpcs` run in these classes, and nowhere else.
  @Test
  void everyCallOfGrpcHasATrace() {
    assertThat(users("Interceptor$Method", "call")).containsExactly("Interceptor", "UnaryCall");
    assertThat(users("Rpc$Opener", "open")).containsExactly("StreamCall");
    assertThat(users("StreamTraces", "received")).containsExactly("StreamCall");
    assertThat(users("ServedMethod", "trace")).containsExactly("StreamTraces", "UnaryCall");
    assertThat(users("Interceptor", "begin")).containsExactly("Interceptor", "ServedMethod");
    assertThat(users("Insight", "begin")).containsExactly("Interceptor");
  }

  @Test
  void onlyOneClassReadsTheStoreWithoutAService() {
    assertThat(users("MemberContext", "views")).containsExactly("StoreReads");
  }

  /// A transport with each mistake that the rule has to find.
  static final class Forgetful {
    void direct(MemberServices services, PutRequest put, Caller caller) {
      var _ = services.kv().put(put, caller);
    }

    void asTheMember(MemberServices services, PutRequest put) {
      var _ = services.kv().put(put);
    }

    Interceptor.Method<PutRequest, PutResponse> byReference(MemberServices services) {
      return services.kv()::put;
    }

    void besideTheInterceptor(MemberServices services, PutRequest put, Caller caller) {
      var _ =
          services.interceptor().call(KVGrpc.getPutMethod(), put, caller, true, services.kv()::put);
      var _ = services.kv().put(put, caller);
    }
  }

  @Test
  void theRuleFindsATransportThatForgetsTheInterceptor() {
    assertThat(bypasses(List.of(new ClassFileImporter().importClass(Forgetful.class))))
        .containsExactlyInAnyOrder(
            "Forgetful.direct: put",
            "Forgetful.asTheMember: put",
            "Forgetful.byReference: put",
            "Forgetful.besideTheInterceptor: put");
  }

  private static Stream<JavaCodeUnitAccess<?>> accesses(List<JavaClass> classes) {
    return classes.stream().flatMap(type -> type.getCodeUnitAccessesFromSelf().stream());
  }

  private static List<String> bypasses(List<JavaClass> classes) {
    return accesses(classes)
        .filter(InterceptorRulesTest::isRequest)
        .filter(access -> !isDeferred(access) || !intercepts(access.getOrigin()))
        .map(access ->
            "%s.%s: %s"
                .formatted(
                    access.getOriginOwner().getSimpleName(),
                    access.getOrigin().getName(),
                    access.getName()))
        .toList();
  }

  /// A method of a service that serves a request takes its caller or returns a future.
  private static boolean isRequest(JavaCodeUnitAccess<?> access) {
    var method = access.getTarget();
    return SERVICES.contains(method.getOwner().getName())
        && !method.getName().equals("<init>")
        && (method.getRawReturnType().isEquivalentTo(CompletableFuture.class)
            || method.getRawParameterTypes().stream()
                .anyMatch(type -> type.isEquivalentTo(Caller.class)));
  }

  private static boolean isDeferred(JavaAccess<?> access) {
    return access instanceof JavaCodeUnitReference || access.isDeclaredInLambda();
  }

  private static boolean intercepts(JavaCodeUnit method) {
    return method.getOwner().isEquivalentTo(Rpcs.class)
        || method.getMethodCallsFromSelf().stream()
            .anyMatch(call -> is(call, "Interceptor", "call"));
  }

  private static boolean is(JavaAccess<?> access, String owner, String method) {
    return access.getTargetOwner().getName().endsWith("." + owner)
        && access.getName().equals(method);
  }

  private static List<String> users(String owner, String method) {
    return accesses(TRANSPORTS)
        .filter(access -> is(access, owner, method))
        .map(access -> access.getOriginOwner().getSimpleName())
        .distinct()
        .sorted()
        .toList();
  }
}
