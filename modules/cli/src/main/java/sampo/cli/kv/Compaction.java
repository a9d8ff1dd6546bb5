package sampo.cli.kv;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.Request;
import sampo.cli.output.Answer;
import sampo.cli.output.Tabular;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.tools.client.Connection;

/// `sampo compaction`.
@Command(name = "compaction", description = "Discards the history before a revision.")
public final class Compaction extends Request implements Tabular {

  @Parameters(paramLabel = "REVISION", description = "The oldest revision to keep.")
  private long revision;

  @Option(
      names = "--physical",
      description = "Wait until the old revisions are removed from the store.")
  private boolean physical;

  @Override
  protected Answer send(Connection cluster) {
    var request =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build();
    var _ = cluster.write(KVGrpc.getCompactMethod(), request);
    return Answer.ofText("compacted revision " + revision);
  }
}
