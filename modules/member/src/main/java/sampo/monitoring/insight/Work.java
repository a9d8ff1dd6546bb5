package sampo.monitoring.insight;

/// The load that one prefix or one client causes, with older load counting less.
final class Work {

  private static final double KIB = 1024;

  private double reads;
  private double writes;
  private double errors;
  private double sentBytes;
  private double receivedBytes;
  private double nanos;

  /// The port of the connection that has caused most of the load, if one has caused more than half.
  private int connection;

  /// By how much the load of `connection` exceeds that of all others together.
  private double lead;

  void add(boolean write, boolean failed, long received, long sent, long workNanos) {
    if (write) {
      writes++;
    } else {
      reads++;
    }
    errors += failed ? 1 : 0;
    receivedBytes += received;
    sentBytes += sent;
    nanos += workNanos;
  }

  /// Notes the connection of a request. Of all connections, the one with more than half of the load
  /// is left in the end (the majority vote of Boyer and Moore).
  void by(int from, long bytes) {
    double weight = 1 + bytes / KIB;
    if (from == connection) {
      lead += weight;
    } else if (lead >= weight) {
      lead -= weight;
    } else {
      connection = from;
      lead = weight - lead;
    }
  }

  /// A measure of the work: a request weighs as much as 1 KiB.
  double weight() {
    return reads + writes + (sentBytes + receivedBytes) / KIB;
  }

  void decay(double left) {
    reads *= left;
    writes *= left;
    errors *= left;
    sentBytes *= left;
    receivedBytes *= left;
    nanos *= left;
    lead *= left;
  }

  /// The connection that has surely more than half of the load, by its port; 0 if there is none.
  int connection() {
    return lead > weight() / 2 ? connection : 0;
  }

  long reads() {
    return Math.round(reads);
  }

  long writes() {
    return Math.round(writes);
  }

  long errors() {
    return Math.round(errors);
  }

  long sentBytes() {
    return Math.round(sentBytes);
  }

  long receivedBytes() {
    return Math.round(receivedBytes);
  }

  long micros() {
    return Math.round(nanos / 1000);
  }
}
