/// Backups. They are etcd's: a file of bbolt ([sampo.backup.bolt]) with etcd's buckets, and the
/// SHA-256 of its bytes at the end.
///
/// - [sampo.backup.file.EtcdBackup] makes one from a store.
/// - [sampo.backup.file.BackupFile] reads one, or one of the format that Sampo 0.1 has written.
/// - `BackupInput` takes it from a pipe or an archive.
/// - `Bucket` has the names of etcd's buckets, and converts their rows from and to Sampo's tables.
///
/// | bucket | key | value | table |
/// |---|---|---|---|
/// | `key` | the revision, as in the store | `mvccpb.KeyValue` | the revisions |
/// | `meta` | `finishedCompactRev`, `scheduledCompactRev` | the last compaction | the head |
/// | `lease` | the id, 8 bytes | its id, TTL and remaining TTL | `leases` |
/// | `auth` | `authEnabled`, `authRevision` | 1 byte, 8 bytes | `auth` |
/// | `authUsers`, `authRoles` | the name | `authpb.User`, `authpb.Role` | the same names |
/// | `sampoLongUsers`, `sampoLongRoles` | a number | the same, with long names | the same two |
/// | `alarm`, `cluster`, `members`, `members_removed` | | | none: they belong to one cluster |
///
/// All numbers are big-endian. The versions of etcd in `meta` and `cluster` are left out, so that
/// each release from 3.4 on takes the file.
@NullMarked
package sampo.backup.file;

import org.jspecify.annotations.NullMarked;
