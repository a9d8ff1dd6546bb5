package sampo.node.tasks;

import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.raft.Lineage;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.PublishMember;
import sampo.service.request.RaftRequests;
import sampo.state.apply.MemberTable;

/// Publishes the name and the client URLs of this member in the cluster's member list, unless they
/// are there already. A proposal that is refused is repeated after a pause.
public final class SelfPublication {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// The time between a refusal and the next proposal.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final PublishMember self;
  private final MemberTable members;
  private final Supplier<Lineage> lineage;
  private final RaftRequests requests;
  private final LongSupplier nanoTime;
  private boolean waiting;
  private boolean refused;
  private long refusedAt;

  public SelfPublication(
      Settings settings,
      MemberTable members,
      Supplier<Lineage> lineage,
      RaftRequests requests,
      LongSupplier nanoTime) {
    this.self = of(settings);
    this.members = members;
    this.lineage = lineage;
    this.requests = requests;
    this.nanoTime = nanoTime;
  }

  public static PublishMember of(Settings settings) {
    return PublishMember.newBuilder()
        .setMemberId(settings.memberId().value())
        .setName(settings.name())
        .addAllClientUrls(settings.advertiseClientUrls().stream().map(HttpUrl::text).toList())
        .build();
  }

  /// Whether the member list has the name and the client URLs of this member.
  public boolean isComplete() {
    return members.contains(self);
  }

  /// Proposes the entry if it is missing. Must be called a few times a second.
  public synchronized void tick() {
    if (waiting
        || (isComplete() && !awaitsTimeline())
        || (refused && nanoTime.getAsLong() - refusedAt < PAUSE.toNanos())) {
      return;
    }
    waiting = true;
    var _ =
        requests
            .propose(Proposal.newBuilder().setPublishMember(self), Function.identity())
            .whenComplete((_, failure) -> answered(failure));
  }

  /// A cluster that has continued gets its timeline, and the time of that, from its first proposal.
  private boolean awaitsTimeline() {
    Lineage own = lineage.get();
    return own.timeline() == 0 && !own.origins().isEmpty();
  }

  private synchronized void answered(@Nullable Throwable failure) {
    waiting = false;
    if (failure != null) {
      if (!refused) {
        LOGGER.info(
            "{} is not in the list of members with its client URLs yet, and tries again: {}",
            self.getName(),
            failure.getMessage());
      }
      refused = true;
      refusedAt = nanoTime.getAsLong();
    }
  }
}
