package sampo.config;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;

/// The limits of the store's size.
///
/// @param quotaBytes size of the store above which writes are refused; [#NO_QUOTA] for no limit
///   (`--quota-backend-bytes`)
/// @param protectsQuota `--protect-quota`
/// @param prefixQuotas the bytes of each prefix of `--prefix-quota`
/// @param reservedPrefixes those of `--reserved-prefixes`; none without `--protect-quota`
public record SpaceSettings(
    long quotaBytes,
    AutoCompaction autoCompaction,
    boolean protectsQuota,
    Map<ByteString, Long> prefixQuotas,
    List<ByteString> reservedPrefixes) {

  /// Stands for no quota.
  public static final long NO_QUOTA = Long.MAX_VALUE;

  /// etcd's default quota, in bytes.
  public static final long DEFAULT_QUOTA = 2L << 30;

  /// @param quotaFlag the value of the flag: 0 for the default, negative for no quota
  public static SpaceSettings of(
      long quotaFlag,
      AutoCompaction autoCompaction,
      boolean protectsQuota,
      String prefixQuotas,
      String reservedPrefixes) {
    var reserved = ReservedPrefixes.parse(reservedPrefixes);
    return new SpaceSettings(
        quota(quotaFlag),
        autoCompaction,
        protectsQuota,
        PrefixQuotas.parse(prefixQuotas),
        protectsQuota ? reserved : List.of());
  }

  private static long quota(long flag) {
    if (flag < 0) {
      return NO_QUOTA;
    }
    return flag == 0 ? DEFAULT_QUOTA : flag;
  }
}
