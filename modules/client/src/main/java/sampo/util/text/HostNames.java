package sampo.util.text;

import java.util.regex.Pattern;

/// Host names that Java's URIs, and Pekko's addresses with them, do not allow: those with an
/// underscore, such as Docker Swarm's `stack_etcd`, and those whose last label begins with a digit,
/// as a namespace of Kubernetes may. The Pekko address of such a host has another name, which is
/// translated back before it is resolved or compared with a certificate.
public final class HostNames {

  private static final String UNDERSCORE = "0x5f";

  /// The last label of a translated name.
  private static final String SUFFIX = ".underscores";

  /// No IP address: it has no colon, and more than digits and dots.
  private static final Pattern DIGIT_IN_LAST_LABEL =
      Pattern.compile("(?![0-9.]*$)[^:]*\\.[0-9][^.:]*");

  private HostNames() {}

  /// The name that stands for a host in a Pekko address.
  public static String inPekko(String host) {
    return host.indexOf('_') < 0 && !DIGIT_IN_LAST_LABEL.matcher(host).matches()
        ? host
        : host.replace("_", UNDERSCORE) + SUFFIX;
  }

  /// The host that a name in a Pekko address stands for.
  public static String ofPekko(String name) {
    return name.endsWith(SUFFIX)
        ? name.substring(0, name.length() - SUFFIX.length()).replace(UNDERSCORE, "_")
        : name;
  }
}
