package sampo.junit;

import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import sampo.junit.ChildJvm.Request;

/// A member in the child process of this JVM.
record ChildMember(ChildJvm jvm, URI clientUrl, URI peerUrl) implements TestMember {

  /// Starts a member, and returns once it leads.
  static ChildMember start() {
    return start(1).get(0);
  }

  /// Starts the members of a cluster, and returns once they serve.
  static List<ChildMember> start(int count) {
    var jvm = ChildJvm.get();
    return Stream.of(jvm.call(Request.START, String.valueOf(count)).split(","))
        .map(member -> member.split(" ", 2))
        .map(urls -> new ChildMember(jvm, URI.create(urls[0]), URI.create(urls[1])))
        .toList();
  }

  @Override
  public Object node() {
    throw new ParameterResolutionException(
        "a SampoNode is not available with @SharedSampo or with several members, because they run"
            + " in a child process: use a parameter of type SampoClient or URI, or a TestCluster");
  }

  @Override
  public void deleteKeys() {
    call(Request.DELETE_KEYS);
  }

  @Override
  public void deleteKeysWithoutLease() {
    call(Request.DELETE_KEYS_WITHOUT_LEASE);
  }

  @Override
  public boolean revoke(long lease) {
    return Boolean.parseBoolean(jvm.call(Request.REVOKE, clientUrl + " " + lease));
  }

  @Override
  public boolean catchUp() {
    return Boolean.parseBoolean(call(Request.CATCH_UP));
  }

  @Override
  public void stop() {
    call(Request.STOP);
  }

  @Override
  public boolean restart() {
    return Boolean.parseBoolean(call(Request.RESTART));
  }

  @Override
  public void close() {
    call(Request.CLOSE);
  }

  private String call(Request request) {
    return jvm.call(request, clientUrl.toString());
  }
}
