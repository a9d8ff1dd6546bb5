package sampo.config;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// Parses and checks the lists of URLs in flags.
public final class Urls {

  private Urls() {}

  /// Parses a comma-separated list of URLs for members, which may be empty.
  ///
  /// @param flag the name of the flag, for the error message
  /// @throws InvalidSettings if a URL is malformed
  public static List<HttpUrl> parseForPeers(String flag, String text) {
    return parse(flag, text, HttpUrl::parse);
  }

  /// Parses a comma-separated list of URLs for clients, which may be empty and have Unix sockets.
  ///
  /// @param flag the name of the flag, for the error message
  /// @throws InvalidSettings if a URL is malformed
  public static List<HttpUrl> parseForClients(String flag, String text) {
    return parse(flag, text, HttpUrl::parseForClients);
  }

  /// The parts of a comma-separated list, without blanks around them. Templates leave empty parts,
  /// which are skipped.
  public static List<String> parts(String text) {
    return Arrays.stream(text.split(",", -1))
        .map(String::strip)
        .filter(part -> !part.isEmpty())
        .toList();
  }

  private static List<HttpUrl> parse(String flag, String text, Function<String, HttpUrl> parser) {
    try {
      return parts(text).stream().map(parser).sorted().toList();
    } catch (InvalidSettings e) {
      throw new InvalidSettings(flag + ": " + e.getMessage());
    }
  }

  /// Sorts the URLs. One that occurs twice counts once: templates write the address of a machine
  /// and `127.0.0.1`, which can be the same.
  public static List<HttpUrl> distinct(List<HttpUrl> urls) {
    return urls.stream().distinct().sorted().toList();
  }

  /// Sorts URLs that a member listens at.
  ///
  /// @throws InvalidSettings if a URL has a host name instead of an IP address
  public static List<HttpUrl> bindable(String flag, List<HttpUrl> urls) {
    for (HttpUrl url : urls) {
      if (!url.isBindable()) {
        throw new InvalidSettings(
            "%s: expected IP or localhost in URL for binding (%s)".formatted(flag, url));
      }
    }
    return distinct(urls);
  }
}
