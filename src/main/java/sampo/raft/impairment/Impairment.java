package sampo.raft.impairment;

/// The cause of a withdrawal.
public enum Impairment {
  NO_LEADER("it has no leader, although other members have one"),
  ISOLATED("it hears too few members, which may have a leader"),
  STALLED_DISK("its disk stalls, while other members apply writes"),
  NO_READ_INDEX("it hears its leader, but gets no read index, as behind a one-way firewall"),
  NO_ENTRIES("it hears its leader, but gets no entries, as on a link with a wrong MTU");

  private final String text;

  Impairment(String text) {
    this.text = text;
  }

  /// Whether the leader still responds to the member, which suffices to renew leases.
  public boolean renewsLeases() {
    return this == STALLED_DISK || this == NO_ENTRIES;
  }

  /// The cause as a clause, for operators.
  public String text() {
    return text;
  }
}
