package sampo.tools.verify;

import com.google.protobuf.Message;
import sampo.etcd.EtcdError;

/// The result of an operation, as its client knows it.
public sealed interface Outcome permits Outcome.Answered, Outcome.Refused, Outcome.Unknown {

  /// The operation took effect once, with this response.
  ///
  /// @param response a response of the KV service; of its header only the revision is kept
  record Answered(Message response) implements Outcome {
    public Answered {
      response = Headers.onlyRevision(response);
    }

    @Override
    public boolean isKnown() {
      return true;
    }
  }

  /// The store rejected the request for a reason that depends on its state. Nothing was changed.
  record Refused(EtcdError error) implements Outcome {
    @Override
    public boolean isKnown() {
      return true;
    }
  }

  /// The client received no response: the operation may have taken effect, may do so later, or
  /// never will.
  record Unknown() implements Outcome {
    @Override
    public boolean isKnown() {
      return false;
    }
  }

  Outcome UNKNOWN = new Unknown();

  /// Returns whether the client knows the effect of the operation.
  boolean isKnown();
}
