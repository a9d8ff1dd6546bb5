package sampo.tools.probe;

/// There are keys under the prefix of the workload already. Nothing was written.
public final class PrefixInUse extends RuntimeException {

  private static final long serialVersionUID = 1;

  PrefixInUse(String prefix, long keys) {
    super("%d keys begin with \"%s\": choose a prefix that nobody uses".formatted(keys, prefix));
  }
}
