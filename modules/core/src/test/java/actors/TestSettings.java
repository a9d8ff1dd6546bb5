package actors;

/// Settings of Raft that no flag can choose.
public final class TestSettings {

  private TestSettings() {}

  /// The same settings with another limit for the entries of one AppendEntries, in bytes.
  public static RaftSettings withMaxAppendBytes(RaftSettings settings, int bytes) {
    return new RaftSettings(
        settings.heartbeatInterval(),
        settings.electionTimeout(),
        settings.leaderTimeout(),
        settings.firstElection(),
        settings.readRetryInterval(),
        settings.maxHoldBack(),
        bytes,
        settings.maxForwardBytes(),
        settings.maxUncommittedBytes(),
        settings.maxUnappliedBytes(),
        settings.maxRequestBytes(),
        settings.logMemoryBytes(),
        settings.storeSyncBytes());
  }
}
