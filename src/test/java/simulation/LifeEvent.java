package simulation;

/// The events of a [Life]. [LifeEvents] carries them out.
enum LifeEvent {
  /// A machine joins, and the flags of the others stay as they are.
  GROW,
  /// A member is removed, and mostly another machine joins.
  REPLACE,
  /// The leader is cut off while it removes a member.
  REMOVE_IN_PARTITION,
  RENAME,
  /// Some members restart with another state, with an earlier `--initial-cluster`, or with none.
  CHANGE_FLAGS,
  CRASH,
  WIPE_SOME,
  WIPE_MOST,
  WIPE_ALL,
  /// All disks are lost, and again as soon as a write is acknowledged.
  WIPE_ALL_TWICE,
  /// All disks are lost, and most members or all have the state `existing` and restore nothing.
  WIPE_ALL_EXISTING,
  /// One member is cut off, and the others lose their disks after some more writes.
  LEAVE_STALE_SURVIVOR,
  /// Some machines are lost with their backup directories, and do not come back.
  DESTROY,
  /// Some disks are replaced by older copies.
  ROLL_BACK,
  /// A location cannot be written, and perhaps not be read.
  BREAK_LOCATION,
  /// Another cluster runs with the same bucket, and with other addresses or another token.
  SECOND_INSTALLATION,
  /// Another cluster runs with the same bucket, addresses and token.
  TWIN,
  /// A rehearsal leaves a rival timeline, which `snapshot now --make-current` gives up.
  REHEARSAL,
  /// `--continue-from` names any member, whether the cluster needs that or not.
  CONTINUE,
  FORCE_NEW_CLUSTER,
  /// All data are moved aside, and a file or a timeline is declared. The setting stays.
  DECLARED_RESTORE,
  /// `snapshot restore` runs on each machine.
  MANUAL_RESTORE
}
