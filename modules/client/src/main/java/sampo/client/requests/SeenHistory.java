package sampo.client.requests;

import sampo.etcd.etcdserverpb.ResponseHeader;

/// The history of a cluster, as far as one watch has seen it. A restore from a backup, or another
/// cluster at the same address, can contradict it. Used by one thread after the other.
public final class SeenHistory {

  private final boolean checksClusterId;

  /// 0 while it is unknown.
  private volatile long cluster;

  /// A revision that the cluster has certainly had. The position of a watch is none, because a
  /// watch may start in the future.
  private volatile long revision;

  public SeenHistory(boolean checksClusterId) {
    this.checksClusterId = checksClusterId;
  }

  public void note(ResponseHeader header) {
    noteCluster(header);
    noteRevision(header.getRevision());
  }

  public void noteCluster(ResponseHeader header) {
    cluster = header.getClusterId() == 0 ? cluster : header.getClusterId();
  }

  public void noteRevision(long reached) {
    revision = Math.max(revision, reached);
  }

  public boolean isOfOtherCluster(ResponseHeader header) {
    long other = header.getClusterId();
    return checksClusterId && cluster != 0 && other != 0 && other != cluster;
  }

  /// This proves another history only for a linearizable read, because any member may lag.
  public boolean isContradictedBy(ResponseHeader header) {
    return isOfOtherCluster(header) || header.getRevision() < revision;
  }

  public void forget() {
    cluster = 0;
    revision = 0;
  }
}
