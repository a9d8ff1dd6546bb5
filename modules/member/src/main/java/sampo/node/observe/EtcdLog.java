package sampo.node.observe;

import actors.RaftStatus;
import actors.RoleName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.Member;
import sampo.raft.MemberId;

/// Writes the lines of etcd's log that programs wait for, with the fields of etcd 3.7, once they
/// are true of this member.
///
/// It compares the state of the member with that of the last time. So it finds a role or a
/// connection only if that has lasted until the next call.
public final class EtcdLog {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.etcd");

  /// The state that the lines report.
  ///
  /// @param members the members of the cluster, as in etcd's MemberList
  /// @param isPublished whether the list has the name and the client URLs of this member
  /// @param isRemoved whether the cluster has removed this member
  /// @param compacted the revision of the last compaction
  /// @param swept completes once its rows are deleted
  public record State(
      Supplier<RaftStatus> raft,
      Supplier<List<Member>> members,
      Predicate<MemberId> isConnected,
      Supplier<List<AlarmMember>> alarms,
      BooleanSupplier isPublished,
      BooleanSupplier isRemoved,
      LongSupplier compacted,
      Supplier<CompletionStage<Void>> swept) {}

  private final Settings settings;
  private final State state;
  private final String self;
  private final String cluster;

  private @Nullable RoleName role;
  private long term;
  private @Nullable MemberId leader;
  private Map<Long, Member> members = Map.of();
  private final Set<MemberId> connected = new HashSet<>();
  private Set<AlarmMember> alarms = Set.of();
  private boolean published;
  private boolean removed;
  private long compacted;

  public EtcdLog(Settings settings, State state) {
    this.settings = settings;
    this.state = state;
    this.self = settings.memberId().toString();
    this.cluster = Long.toHexString(settings.initialCluster().clusterId());
    this.compacted = state.compacted().getAsLong();
  }

  /// Writes what has changed. Must be called a few times a second, by one thread.
  public void tick() {
    var raft = state.raft().get();
    elections(raft);
    changesOfMembers();
    connections(raft);
    alarms();
    if (!published && state.isPublished().getAsBoolean()) {
      published = true;
      var urls = settings.advertiseClientUrls().stream().map(HttpUrl::text).toList();
      own(LOGGER.atInfo())
          .addKeyValue(
              "local-member-attributes",
              "{Name:%s ClientURLs:[%s]}".formatted(settings.name(), String.join(" ", urls)))
          .addKeyValue("cluster-id", cluster)
          .log("published local member to cluster through raft");
    }
    if (!removed && state.isRemoved().getAsBoolean()) {
      removed = true;
      LOGGER
          .atWarn()
          .addKeyValue("error", "the member has been permanently removed from the cluster")
          .log("server error");
      LOGGER.warn("data-dir used by this member must be removed");
    }
    long revision = state.compacted().getAsLong();
    if (revision > compacted) {
      compacted = revision;
      var line = LOGGER.atInfo().addKeyValue("compact-revision", revision);
      var _ = state.swept().get().thenRun(() -> line.log("finished scheduled compaction"));
    }
  }

  private LoggingEventBuilder own(LoggingEventBuilder line) {
    return line.addKeyValue("local-member-id", self);
  }

  private void elections(RaftStatus raft) {
    if (raft.role() != role || raft.term() != term) {
      role = raft.role();
      if (role != RoleName.RECOVERING && role != RoleName.BOOTSTRAPPING) {
        LOGGER.info("{} became {} at term {}", self, role, raft.term());
      }
      term = raft.term();
    }
    var now = raft.leader();
    if (!Objects.equals(now, leader)) {
      if (leader == null) {
        LOGGER.info("raft.node: {} elected leader {} at term {}", self, now, term);
      } else if (now == null) {
        LOGGER.info("raft.node: {} lost leader {} at term {}", self, leader, term);
      } else {
        LOGGER.info(
            "raft.node: {} changed leader from {} to {} at term {}", self, leader, now, term);
      }
      leader = now;
    }
  }

  private void changesOfMembers() {
    var now = new HashMap<Long, Member>();
    state.members().get().forEach(member -> now.put(member.getID(), member));
    if (now.equals(members)) {
      return;
    }
    for (var member : now.values()) {
      var before = members.get(member.getID());
      var id = Long.toHexString(member.getID());
      if (before == null) {
        changed("added-peer", "added member", member);
      } else if (before.getIsLearner() && !member.getIsLearner()) {
        own(LOGGER.atInfo().addKeyValue("cluster-id", cluster))
            .addKeyValue("promoted-member-id", id)
            .log("promote member");
      } else if (!before.getPeerURLsList().equals(member.getPeerURLsList())) {
        changed("updated-remote-peer", "updated member", member);
      }
    }
    members.values().stream()
        .filter(member -> !now.containsKey(member.getID()))
        .forEach(member -> changed("removed-remote-peer", "removed member", member));
    members = now;
  }

  /// @param field what the names of the fields begin with
  private void changed(String field, String what, Member member) {
    boolean added = field.startsWith("added");
    own(LOGGER.atInfo().addKeyValue("cluster-id", cluster))
        .addKeyValue(field + "-id", Long.toHexString(member.getID()))
        .addKeyValue(field + (added ? "-peer-urls" : "-urls"), member.getPeerURLsList())
        .addKeyValue(field + "-is-learner", member.getIsLearner())
        .log(what);
  }

  private void connections(RaftStatus raft) {
    for (long id : members.keySet()) {
      var peer = new MemberId(id);
      if (peer.equals(raft.self())) {
        continue;
      }
      if (state.isConnected().test(peer)) {
        if (connected.add(peer)) {
          LOGGER.atInfo().addKeyValue("peer-id", peer).log("peer became active");
          own(LOGGER.atInfo())
              .addKeyValue("remote-peer-id", peer)
              .log("established TCP streaming connection with remote peer");
        }
      } else if (connected.remove(peer)) {
        own(LOGGER.atWarn())
            .addKeyValue("remote-peer-id", peer)
            .log("lost TCP streaming connection with remote peer");
        LOGGER
            .atWarn()
            .addKeyValue("peer-id", peer)
            .log("peer became inactive (message send to peer failed)");
      }
    }
  }

  private void alarms() {
    var now = Set.copyOf(state.alarms().get());
    if (!now.equals(alarms)) {
      for (var alarm : now) {
        if (!alarms.contains(alarm)) {
          LOGGER
              .atWarn()
              .addKeyValue("alarm", alarm.getAlarm())
              .addKeyValue("from", Long.toHexString(alarm.getMemberID()))
              .log("alarm raised");
        }
      }
      alarms = now;
    }
  }
}
