package sampo.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.v3electionpb.LeaderRequest;
import sampo.etcd.v3electionpb.LeaderResponse;
import sampo.fixture.JvmMember;
import sampo.service.request.Caller;
import sampo.service.request.ResponseStream;

/// A leader resigns between the read of an observer and its watch. The watch then has an event
/// before it has returned from its start, and must be replaced nevertheless.
final class ElectionObserverTest implements ResponseStream<LeaderResponse> {

  @AutoClose private final JvmMember member = JvmMember.start();
  private final List<String> leaders = new CopyOnWriteArrayList<>();

  @Test
  void aCandidateThatWaitsIsNotAnnounced() {
    campaign("name/a");
    campaign("name/b");
    member.readAtOnce();
    var observer = member.elections().observe(this, Caller.inside(Runnable::run));
    observer.next(LeaderRequest.newBuilder().setName(copyFromUtf8("name")).build());
    campaign("name/a");
    assertThat(leaders).containsExactly("name/a", "name/b");
    observer.gone();
    assertThat(member.hub().watchers()).isZero();
  }

  private void campaign(String key) {
    member.kv().put(PutRequest.newBuilder().setKey(copyFromUtf8(key)).build()).join();
  }

  @Override
  public void send(LeaderResponse response) {
    var key = response.getKv().getKey();
    leaders.add(key.toStringUtf8());
    if (leaders.size() == 1) {
      member.kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build()).join();
    }
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void pull() {}

  @Override
  public void end() {}

  @Override
  public void fail(Throwable why) {
    leaders.add(why.toString());
  }
}
