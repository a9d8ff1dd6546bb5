package sampo.config;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of etcd's Auth service.
///
/// @param token the type of token (`--auth-token`)
/// @param bcryptCost the number of hash rounds for a password, as a power of two (`--bcrypt-cost`)
/// @param tokenTtl time after which an unused simple token expires (`--auth-token-ttl`)
/// @param rootPasswordFile `--auth-root-password-file`
/// @param ifDisabled the error with which the member stops if its cluster has no authentication;
///   empty if it then serves everybody
public record AuthSettings(
    Token token,
    int bcryptCost,
    Duration tokenTtl,
    @Nullable Path rootPasswordFile,
    String ifDisabled) {

  private static final int MIN_COST = 4;
  private static final int MAX_COST = 31;

  /// A type of token.
  public sealed interface Token {

    /// A random string that the members store.
    record Simple() implements Token {}

    /// A signed JSON Web Token.
    ///
    /// @param options `pub-key`, `priv-key`, `sign-method` and `ttl`, not parsed yet
    record Jwt(Map<String, String> options) implements Token {}
  }

  /// @throws InvalidSettings if a value is out of bounds
  public AuthSettings {
    if (bcryptCost < MIN_COST || bcryptCost > MAX_COST) {
      throw new InvalidSettings(
          "--bcrypt-cost must be from %d to %d, not %d".formatted(MIN_COST, MAX_COST, bcryptCost));
    }
    if (!tokenTtl.isPositive()) {
      throw new InvalidSettings("--auth-token-ttl must be >0");
    }
    if (rootPasswordFile != null && rootPasswordFile.toString().isBlank()) {
      throw new InvalidSettings(
          "--auth-root-password-file is empty: name a file, or remove the flag");
    }
  }

  AuthSettings required(String error) {
    return new AuthSettings(token, bcryptCost, tokenTtl, rootPasswordFile, error);
  }

  /// The file with the password of root; empty if there is none. The variables behind `sampo.auth`
  /// replace the flag, as those of a recovery do.
  public String effectivePasswordFile(Config config) {
    String file = config.getString("sampo.auth.root-password-file");
    boolean hasVariable =
        !file.isEmpty() || !config.getString("sampo.auth.root-password").isEmpty();
    return hasVariable || rootPasswordFile == null ? file : rootPasswordFile.toString();
  }

  /// Parses `--auth-token`: `simple`, or `jwt,name=value,...`.
  ///
  /// @throws InvalidSettings if it is neither, or if `sign-method` is missing
  public static Token parseToken(String text) {
    List<String> parts = Urls.parts(text);
    return switch (parts.isEmpty() ? "" : parts.getFirst()) {
      case "", "simple" -> new Token.Simple();
      case "jwt" -> new Token.Jwt(options(parts));
      default ->
          throw new InvalidSettings("--auth-token is simple or jwt,..., not \"" + text + "\"");
    };
  }

  private static Map<String, String> options(List<String> parts) {
    Map<String, String> options = new LinkedHashMap<>();
    for (String part : parts.subList(1, parts.size())) {
      int equals = part.indexOf('=');
      if (equals < 1) {
        throw new InvalidSettings("--auth-token: expected name=value, not \"" + part + "\"");
      }
      String name = part.substring(0, equals);
      if (options.put(name, part.substring(equals + 1)) != null) {
        throw new InvalidSettings("--auth-token: " + name + " is given twice");
      }
    }
    if (!options.containsKey("sign-method")) {
      throw new InvalidSettings("--auth-token: jwt needs sign-method");
    }
    return Collections.unmodifiableMap(options);
  }
}
