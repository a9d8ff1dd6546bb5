package sampo.service.locks;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.service.LoneMember;
import sampo.service.request.Caller;

/// A predecessor leaves between the read of a waiting caller and its watch. The watch then has an
/// event before it has returned from its start, and must be replaced nevertheless.
final class PredecessorWaitTest {

  @AutoClose private final LoneMember member = new LoneMember();
  private boolean hasLeft;

  @Test
  void theWaitGoesOnWithTheKeyBeforeIt() {
    enter("name/a");
    enter("name/b");
    long own = enter("name/c");
    member.readAtOnce();
    var context = new LockQueue.Context(member.kv(), member.watches(), member.leases());
    var wait =
        PredecessorWait.await(context, copyFromUtf8("name"), own, Caller.inside(this::afterLeave));
    assertThat(wait).isNotDone();
    assertThat(member.hub().watchers()).isOne();

    leave("name/a");
    assertThat(wait).isCompleted();
    assertThat(member.hub().streams()).isZero();
  }

  /// The thread of the caller, whose first task has the result of the read.
  private void afterLeave(Runnable task) {
    if (!hasLeft) {
      hasLeft = true;
      leave("name/b");
    }
    task.run();
  }

  private long enter(String key) {
    var put = PutRequest.newBuilder().setKey(copyFromUtf8(key)).build();
    return member.kv().put(put).join().getHeader().getRevision();
  }

  private void leave(String key) {
    var delete = DeleteRangeRequest.newBuilder().setKey(copyFromUtf8(key)).build();
    member.kv().deleteRange(delete).join();
  }
}
