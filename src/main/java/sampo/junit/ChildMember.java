package sampo.junit;

import java.net.URI;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import sampo.junit.ChildJvm.Request;

/// A member in the child process of this JVM.
record ChildMember(ChildJvm jvm, URI clientUrl, URI peerUrl) implements TestMember {

  /// Starts a member, and returns once it leads.
  static ChildMember start() {
    var jvm = ChildJvm.get();
    var urls = jvm.call(Request.START, "").split(" ", 2);
    return new ChildMember(jvm, URI.create(urls[0]), URI.create(urls[1]));
  }

  @Override
  public Object node() {
    throw new ParameterResolutionException(
        "a SampoNode is not available with @SharedSampo, because the member runs in a"
            + " child process: use a parameter of type SampoClient or URI");
  }

  @Override
  public void deleteKeys() {
    jvm.call(Request.DELETE_KEYS, clientUrl.toString());
  }

  @Override
  public void deleteKeysWithoutLease() {
    jvm.call(Request.DELETE_KEYS_WITHOUT_LEASE, clientUrl.toString());
  }

  @Override
  public void close() {
    jvm.call(Request.STOP, clientUrl.toString());
  }
}
