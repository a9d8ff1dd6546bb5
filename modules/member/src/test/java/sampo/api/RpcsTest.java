package sampo.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.MethodType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.history.wire.HistoryGrpc;

/// The table has every method of the API, and says of each what its clients rely on.
final class RpcsTest {

  private static final Pattern DECLARATION =
      Pattern.compile("^\\s*(package|service|rpc)\\s+([\\w.]+)", Pattern.MULTILINE);

  private static Stream<Rpc<?, ?>> rows() {
    var report = Rpcs.report((_, _) -> new CompletableFuture<>());
    return Stream.concat(Rpcs.all().stream(), Stream.of(report));
  }

  @Test
  void everyMethodOfTheProtoFilesHasARow() throws IOException {
    var declared = new ArrayList<String>();
    for (var root :
        List.of(
            "src/main/proto", "modules/member/src/main/proto", "modules/client/src/main/proto")) {
      try (var files = Files.walk(Path.of(root))) {
        for (var file : files.filter(Files::isRegularFile).toList()) {
          declared.addAll(methodsOf(Files.readString(file)));
        }
      }
    }
    assertThat(rows().map(rpc -> rpc.method().getFullMethodName()))
        .as("add a row to sampo.api.Rpcs")
        .containsExactlyInAnyOrderElementsOf(declared);
  }

  private static List<String> methodsOf(String proto) {
    var last = new HashMap<String, String>();
    var methods = new ArrayList<String>();
    for (var found : DECLARATION.matcher(proto).results().toList()) {
      last.put(found.group(1), found.group(2));
      if (found.group(1).equals("rpc")) {
        methods.add(last.get("package") + "." + last.get("service") + "/" + found.group(2));
      }
    }
    return methods;
  }

  @Test
  void aRowHasTheShapeOfItsMethod() {
    assertThat(rows())
        .allMatch(
            rpc -> (rpc instanceof Rpc.Unary) == (rpc.method().getType() == MethodType.UNARY));
  }

  /// etcd's gateway has no path for RangeStream.
  @Test
  void everyMethodOfEtcdHasPathsOfItsOwn() {
    assertThat(rows().filter(rpc -> rpc.paths().isEmpty()).map(Rpc::name))
        .containsExactlyInAnyOrder(
            "RangeStream", "FindRevision", "TimeMarks", "SaveBackup", "Report");
    assertThat(rows().flatMap(rpc -> rpc.paths().stream())).doesNotHaveDuplicates();
  }

  @Test
  void learnersServeOnlyWhatNeedsNoOtherMember() {
    assertThat(rows().filter(RpcsTest::isServedByLearners))
        .allMatch(RpcsTest::isServedWhenWithdrawn)
        .extracting(Rpc::name)
        .containsExactlyInAnyOrder("Status", "Snapshot", "Report");
  }

  private static <Q extends Message> boolean isServedByLearners(Rpc<Q, ?> rpc) {
    return rpc.isServedByLearners(rpc.emptyRequest());
  }

  private static <Q extends Message> boolean isServedWhenWithdrawn(Rpc<Q, ?> rpc) {
    return rpc.isServedWhenWithdrawn(rpc.emptyRequest());
  }

  @Test
  void aWithdrawnMemberServesEveryMethodThatIsAboutItself() {
    var own = Set.of(MaintenanceGrpc.SERVICE_NAME, HistoryGrpc.SERVICE_NAME);
    assertThat(rows().filter(rpc -> own.contains(rpc.method().getServiceName())))
        .isNotEmpty()
        .allMatch(RpcsTest::isServedWhenWithdrawn);
  }
}
