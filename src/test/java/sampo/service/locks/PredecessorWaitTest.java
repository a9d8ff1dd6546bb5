package sampo.service.locks;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.JvmMember;
import sampo.service.request.Caller;

/// A predecessor leaves between the read of a waiting caller and its watch. The watch then has an
/// event before it has returned from its start, and must be replaced nevertheless.
final class PredecessorWaitTest {

  @AutoClose private final JvmMember member = JvmMember.start();
  private boolean hasLeft;

  @Test
  void theWaitGoesOnWithTheKeyBeforeIt() {
    enter("name/a");
    enter("name/b");
    long own = enter("name/c");
    member.readAtOnce();
    var context =
        new LockQueue.Context(member.context(), member.kv(), member.watches(), member.leases());
    var test = Thread.currentThread();
    var wait =
        PredecessorWait.await(
            context, copyFromUtf8("name"), own, Caller.inside(task -> afterLeave(test, task)));
    assertThat(wait).isNotDone();
    assertThat(member.hub().watchers()).isOne();

    leave("name/a");
    wait.join();
    assertThat(member.hub().streams()).isZero();
  }

  /// The executor of the caller. The read runs on the applier's thread, and the first task on the
  /// thread of the test has its result.
  private void afterLeave(Thread thread, Runnable task) {
    if (!hasLeft && Thread.currentThread().equals(thread)) {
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
