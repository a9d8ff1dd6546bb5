package sampo.backup.destination;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The encryption that a member asks the store of a bucket for. Readers need no setting for it.
///
/// With KMS, members need the permissions `kms:GenerateDataKey` and `kms:Decrypt`, and commands the
/// latter.
///
/// @param algorithm the header `x-amz-server-side-encryption`; null for the bucket's default
/// @param kmsKey the id, alias or ARN of a key in KMS; null for the account's default key
public record ServerSideEncryption(@Nullable String algorithm, @Nullable String kmsKey) {

  /// Sends no header.
  public static final ServerSideEncryption DEFAULT = new ServerSideEncryption(null, null);

  /// @throws IllegalArgumentException if S3 has no such algorithm, or if it takes no key
  public ServerSideEncryption {
    if (algorithm == null && kmsKey != null) {
      algorithm = "aws:kms";
    }
    if (algorithm != null && !List.of("AES256", "aws:kms", "aws:kms:dsse").contains(algorithm)) {
      throw new IllegalArgumentException("the algorithm must be AES256, aws:kms or aws:kms:dsse");
    }
    if (kmsKey != null && "AES256".equals(algorithm)) {
      throw new IllegalArgumentException("AES256 takes no key of KMS: give aws:kms");
    }
    if (kmsKey != null && !kmsKey.matches("[\\p{Graph}&&[^\"']]+")) {
      throw new IllegalArgumentException(
          "the key must be the id, alias or ARN of a key in KMS, without quotes and spaces");
    }
  }
}
