package sampo.config;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The value of `--prefix-quota`, such as `/a/=100MB,/b/=1GiB`.
///
/// `MB` and `GB` are decimal; `GiB`, `Gi` and `G` are binary. Prefixes may be nested, but have no
/// wildcards.
public final class PrefixQuotas {

  private PrefixQuotas() {}

  /// @throws InvalidSettings if an item is not understood, or repeats a prefix
  static Map<ByteString, Long> parse(String text) {
    var quotas = new HashMap<ByteString, Long>();
    for (String item : text.split("[,\\n]", -1)) {
      if (item.isBlank()) {
        continue;
      }
      int sign = item.lastIndexOf('=');
      String prefix = item.substring(0, Math.max(0, sign)).strip();
      long bytes = bytes(item.substring(sign + 1));
      // Another separator than a comma would otherwise become a part of the prefix.
      if (prefix.isEmpty()
          || prefix.matches(".*=\\s*\\d.*[;\\s].*|[\"'].*|.*\\*")
          || bytes <= 0
          || quotas.put(ByteString.copyFromUtf8(prefix), bytes) != null) {
        throw new InvalidSettings(
            ("--prefix-quota: \"%s\" is wrong: give each prefix once, without quotes or wildcards"
                    + " and with a size above 0, such as /a/=100MB,/b/=1GiB")
                .formatted(item.strip()));
      }
    }
    return Map.copyOf(quotas);
  }

  /// A size of HOCON, whose unit may have any case; 0 if the text is none.
  private static long bytes(String size) {
    String usual = size.strip().toUpperCase(Locale.ROOT).replace('I', 'i').replace("KB", "kB");
    try {
      return ConfigValueFactory.fromAnyRef(usual).atKey("size").getBytes("size");
    } catch (ConfigException noSize) {
      return 0;
    }
  }

  /// The same text for the same quotas.
  public static String format(Map<ByteString, Long> quotas) {
    return quotas.entrySet().stream()
        .map(quota -> quota.getKey().toStringUtf8() + "=" + quota.getValue())
        .sorted()
        .collect(Collectors.joining(","));
  }
}
