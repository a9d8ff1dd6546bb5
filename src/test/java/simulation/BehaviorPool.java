package simulation;

import actors.Applier;
import actors.Journal;
import actors.Lessor;
import actors.Raft;
import actors.peers.Handshake;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sampo.raft.MemberId;

/// The pooled behaviors of all members. The runs of one thread share a pool, because a
/// [PooledBehavior] takes milliseconds to create.
public final class BehaviorPool {

  /// One pooled behavior for each actor of a member.
  public record MemberBehaviors(
      PooledBehavior<Raft.Message> raft,
      PooledBehavior<Journal.Message> journal,
      PooledBehavior<Applier.Message> applier,
      PooledBehavior<Lessor.Message> lessor) {}

  private final Map<MemberId, MemberBehaviors> behaviors = new HashMap<>();

  private final Map<MemberId, PooledBehavior<Handshake.Message>> handshakes = new HashMap<>();

  PooledBehavior<Handshake.Message> handshakeOf(MemberId member) {
    return handshakes.computeIfAbsent(
        member, _ -> new PooledBehavior<>(new Handshake.UnknownPeer(member)));
  }

  public MemberBehaviors of(MemberId member) {
    return behaviors.computeIfAbsent(
        member,
        _ ->
            new MemberBehaviors(
                new PooledBehavior<>(Raft.FollowerTimer.LEADER_SILENT),
                new PooledBehavior<>(new Journal.Read(0, 0)),
                new PooledBehavior<>(new Applier.Apply(List.of(), false)),
                new PooledBehavior<>(Lessor.Timer.TICK)));
  }
}
