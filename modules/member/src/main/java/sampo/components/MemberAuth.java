package sampo.components;

import com.typesafe.config.Config;
import sampo.config.AuthSettings;
import sampo.config.InvalidSettings;
import sampo.config.ThreadCount;
import sampo.service.request.Permissions;
import sampo.state.auth.AuthStore;
import sampo.state.auth.JwtSettings;
import sampo.state.auth.JwtTokens;
import sampo.state.auth.Passwords;
import sampo.state.auth.SimpleTokens;
import sampo.state.auth.Tokens;
import sampo.util.time.Time;

/// The users, roles and tokens of a member.
///
/// @param store users and roles; the applier changes them
/// @param permissions decides what a caller may do
public record MemberAuth(AuthStore store, Permissions permissions) {

  /// @throws InvalidSettings if `--auth-token` names keys that cannot be used
  static MemberAuth open(AuthSettings settings, Config file, Time time) {
    var simple =
        new SimpleTokens(
            settings.tokenTtl(), file.getLong("sampo.auth.max-tokens"), time::nanoTime);
    var store = new AuthStore(simple);
    return new MemberAuth(store, new Permissions(store, tokens(settings, simple, time)));
  }

  private static Tokens tokens(AuthSettings settings, SimpleTokens simple, Time time) {
    try {
      return switch (settings.token()) {
        case AuthSettings.Token.Simple _ -> simple;
        case AuthSettings.Token.Jwt(var options) -> JwtTokens.open(JwtSettings.of(options), time);
      };
    } catch (IllegalArgumentException unusable) {
      throw new InvalidSettings(String.valueOf(unusable.getMessage()));
    }
  }

  /// Starts the threads that hash and check passwords.
  ///
  /// @throws InvalidSettings if a limit is out of bounds
  public static Passwords startPasswords(AuthSettings settings, Config file) {
    try {
      return new Passwords(
          new Passwords.Limits(
              settings.bcryptCost(),
              ThreadCount.PASSWORDS.in(file),
              file.getInt("sampo.auth.max-waiting-passwords"),
              file.getInt("sampo.auth.remembered-passwords")));
    } catch (IllegalArgumentException outOfBounds) {
      throw new InvalidSettings("sampo.auth: " + outOfBounds.getMessage());
    }
  }
}
