package sampo.state.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;

/// JSON web tokens (RFC 7519). Each contains its user, the auth revision when it was signed, and
/// its expiry, in etcd's claims `username`, `revision` and `exp`. Members need no state for them.
/// Every call rejects a token from before a change of users or roles, because clients renew it on
/// that error. Thread-safe.
public final class JwtTokens implements Tokens {

  private static final String USERNAME = "username";
  private static final String REVISION = "revision";

  /// The number of tokens that are cached after their signature has been verified.
  private static final int CACHED = 10_000;

  /// The claims of a valid token.
  private record Claims(Principal.Named named, Instant expires, JwtKeys.Pair verifiedBy) {}

  private final JWSAlgorithm method;
  private final Duration ttl;
  private final JwtKeys keys;
  private final InstantSource clock;
  private final Cache<String, Claims> valid =
      Caffeine.newBuilder().maximumSize(CACHED).executor(Runnable::run).build();

  private JwtTokens(JwtSettings settings, JwtKeys keys, InstantSource clock) {
    this.method = JWSAlgorithm.parse(settings.method());
    this.ttl = settings.ttl();
    this.keys = keys;
    this.clock = clock;
  }

  /// Creates the tokens of a member, with the keys in the files of the settings.
  ///
  /// @throws IllegalArgumentException with a message of one line, if the files do not contain
  ///   suitable keys
  public static JwtTokens open(JwtSettings settings, InstantSource clock) {
    return new JwtTokens(settings, JwtKeys.open(settings, clock), clock);
  }

  /// Creates a token for a user.
  ///
  /// Fails with AUTH_VERIFY_ONLY if this member has no private key.
  ///
  /// @param revision the auth revision when the password of the user was checked
  public String sign(String user, long revision) {
    var signer = keys.current().signer();
    if (signer == null) {
      throw EtcdError.AUTH_VERIFY_ONLY.exception();
    }
    var claims =
        new JWTClaimsSet.Builder()
            .claim(USERNAME, user)
            .claim(REVISION, revision)
            .expirationTime(Date.from(clock.instant().plus(ttl)))
            .build();
    var token = new SignedJWT(new JWSHeader(method), claims);
    try {
      token.sign(signer);
    } catch (JOSEException broken) {
      throw new IllegalStateException("a key that signed before does not sign", broken);
    }
    return token.serialize();
  }

  @Override
  public Principal.@Nullable Named named(String token, AuthState state) {
    var pair = keys.current();
    var known = valid.getIfPresent(token);
    if (known == null || known.verifiedBy != pair) {
      known = check(token, pair);
      if (known == null) {
        return null;
      }
      valid.put(token, known);
    }
    return clock.instant().isBefore(known.expires) ? known.named : null;
  }

  private @Nullable Claims check(String token, JwtKeys.Pair pair) {
    try {
      var signed = SignedJWT.parse(token);
      if (!signed.getHeader().getAlgorithm().equals(method) || !signed.verify(pair.verifier())) {
        return null;
      }
      var claims = signed.getJWTClaimsSet();
      String user = claims.getStringClaim(USERNAME);
      Long revision = claims.getLongClaim(REVISION);
      Date expires = claims.getExpirationTime();
      return user == null || revision == null || expires == null
          ? null
          : new Claims(new Principal.Named(user, revision), expires.toInstant(), pair);
    } catch (ParseException | JOSEException noToken) {
      return null;
    }
  }
}
