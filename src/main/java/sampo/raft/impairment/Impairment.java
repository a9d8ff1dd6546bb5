package sampo.raft.impairment;

/// The cause of a withdrawal.
public enum Impairment {
  NO_LEADER("it has no leader, although other members have one"),
  ISOLATED("it hears too few members, which may have a leader"),
  STALLED_DISK("its disk stalls, while other members apply writes"),
  NO_PROGRESS(
      "it hears its leader, but gets no entries or read indexes; check the firewall and the MTU");

  private final String text;

  Impairment(String text) {
    this.text = text;
  }

  /// The cause as a clause, for operators.
  public String text() {
    return text;
  }
}
