package sampo.health;

import actors.RaftStatus;
import com.google.common.base.Suppliers;
import com.google.gson.Gson;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.components.MemberComponents;
import sampo.config.AutoCompaction;
import sampo.config.HttpUrl;
import sampo.config.PrefixQuotas;
import sampo.config.ReservedPrefixes;
import sampo.config.SampoVersion;
import sampo.etcd.EtcdVersion;
import sampo.etcd.etcdserverpb.Member;
import sampo.memory.HeapNeed;
import sampo.monitoring.insight.BackupState;
import sampo.monitoring.insight.ClientLimits;
import sampo.monitoring.insight.Delays;
import sampo.monitoring.insight.Diagnosis;
import sampo.monitoring.insight.FileDiagnosis;
import sampo.monitoring.insight.Health;
import sampo.monitoring.insight.Insight;
import sampo.monitoring.insight.LastRecovery;
import sampo.monitoring.insight.LimitedPrefix;
import sampo.monitoring.insight.MemberSite;
import sampo.monitoring.insight.RecentMetrics;
import sampo.monitoring.insight.Room;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.MemberId;
import sampo.state.mvcc.read.Resource;
import sampo.state.watch.Hub;
import sampo.tls.CertificateSource;

/// Measures what the [Diagnosis] of a member judges.
public final class HealthChecks {

  /// The points of the history that tell how the disk is now: those of a minute.
  private static final int RECENT = 6;

  /// The sample that names the prefixes which fill a store. Each key stands for half a percent of
  /// it.
  private static final int SAMPLED_KEYS = 200;

  private static final int SAMPLED_KEY_BYTES = 256;

  /// The memory that a container may use, with cgroup v2 and v1.
  private static final List<Path> MEMORY_LIMITS =
      List.of(
          Path.of("/sys/fs/cgroup/memory.max"),
          Path.of("/sys/fs/cgroup/memory/memory.limit_in_bytes"));

  private final MemberComponents parts;
  private final Hub hub;
  private final RecentMetrics history;
  private final Delays delays;
  private final Supplier<List<Member>> members;
  private final WaitingMembers waiting;
  private final Supplier<List<LimitedPrefix>> prefixes;
  private final DiskProbe probe;
  private final long started;
  private final Supplier<MemberSite> machine;

  public HealthChecks(
      MemberComponents parts,
      Hub hub,
      RecentMetrics history,
      Delays delays,
      Supplier<List<Member>> members,
      WaitingMembers waiting,
      Supplier<List<LimitedPrefix>> prefixes) {
    this.prefixes = prefixes;
    this.waiting = waiting;
    this.parts = parts;
    this.hub = hub;
    this.history = history;
    this.delays = delays;
    this.members = members;
    this.machine = Suppliers.memoize(() -> OwnMachine.of(parts.settings()));
    this.started = parts.time().nanoTime();
    this.probe = new DiskProbe(parts.config().memberDir(), parts.time());
  }

  public Health report() {
    var status = parts.status().status();
    var settings = parts.settings();
    var known = new LinkedHashMap<String, String>();
    members.get().forEach(member -> known.put(hex(member.getID()), member.getName()));
    var leader = status.leader();
    var disk = status.diskStalls() ? new DiskProbe.Stalled() : probe.result();
    return new Health(
        settings.name(),
        hex(settings.memberId().value()),
        hex(settings.initialCluster().clusterId()),
        EtcdVersion.SERVER,
        SampoVersion.CURRENT,
        parts.time().millis(),
        status.term(),
        leader == null ? null : hex(leader.value()),
        status.commitIndex(),
        status.lastApplied(),
        known,
        status.voters().stream().map(voter -> hex(voter.value())).toList(),
        silent(status),
        shared(),
        diagnosis(disk).findings(),
        setup(),
        new Health.State(
            Duration.ofNanos(parts.time().nanoTime() - started).toSeconds(),
            parts.status().hasLostData(),
            !(disk instanceof DiskProbe.Synced)),
        new IdentityMetrics(parts).identity(),
        waiting.reasons(id -> parts.leaderHistory().isConnected(new MemberId(id))),
        machine.get(),
        members.get().stream()
            .filter(member -> member.getPeerURLsCount() > 0)
            .collect(
                Collectors.toMap(member -> hex(member.getID()), member -> member.getPeerURLs(0))));
  }

  /// Registers the states that alerts need, and that no other metric has.
  public void register(Metrics metrics) {
    new IdentityMetrics(parts).register(metrics);
    metrics.gauge(
        "sampo_disk_free_bytes", "Free bytes of the data directory's disk.", parts.disk()::free);
    metrics.gauge(
        "sampo_disk_reserve_bytes",
        "Free bytes below which writes are rejected.",
        parts.config().journal()::diskReserve);
    metrics.gauge(
        "sampo_lost_data",
        "1 while this member has lost its data, and may not vote.",
        () -> parts.status().hasLostData() ? 1 : 0);
    metrics.gauge(
        "sampo_cluster_members",
        "Members of the cluster, with learners.",
        () -> members.get().size());
    metrics.gauges(
        "sampo_peer_connected",
        "1 if this member has heard from another voter in the last seconds.",
        set -> {
          var status = parts.status().status();
          status.voters().stream()
              .filter(voter -> !voter.equals(status.self()))
              .forEach(voter ->
                  set.of(parts.leaderHistory().isConnected(voter) ? 1 : 0, hex(voter.value())));
        },
        "From");
  }

  private Health.Setup setup() {
    var settings = parts.settings();
    var urls =
        Stream.concat(
                settings.listenClientUrls().stream(), settings.service().http().httpUrls().stream())
            .toList();
    return new Health.Setup(
        parts.auth().permissions().areEnforced(),
        urls.stream().anyMatch(HttpUrl::secure)
            && urls.stream().allMatch(url -> url.secure() || OwnMachine.isLocal(url)),
        parts.config().usesPeerTls() && settings.security().peers().requiresClientCertificate(),
        !(settings.service().space().autoCompaction() instanceof AutoCompaction.Off),
        settings.service().backups().location() != null,
        parts.certificates().secretFingerprints(),
        members.get().stream()
            .map(Member::getID)
            .filter(id -> parts.certificates().hasFailedHandshake(new MemberId(id)))
            .filter(id -> !parts.leaderHistory().isConnected(new MemberId(id)))
            .map(HealthChecks::hex)
            .toList(),
        backups().map(state -> state.inProduction(settings.name())).orElse(List.of()));
  }

  /// The report of the member's backups; empty without a `--backup-dir`.
  private Optional<BackupState> backups() {
    String report = parts.instruments().reports().json("backups").toStringUtf8();
    return Optional.ofNullable(new Gson().fromJson(report, BackupState.class));
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }

  /// The members that this one does not hear. All greet each other each second.
  private List<String> silent(RaftStatus status) {
    return status.voters().stream()
        .filter(voter -> !voter.equals(status.self()))
        .filter(voter -> !parts.leaderHistory().isConnected(voter))
        .map(voter -> hex(voter.value()))
        .toList();
  }

  /// The settings that should be the same at all members.
  private Map<String, String> shared() {
    var settings = parts.settings();
    var service = settings.service();
    var shared = new LinkedHashMap<String, String>();
    shared.put("heartbeat-interval", settings.heartbeatInterval().toMillis() + "ms");
    shared.put("election-timeout", settings.electionTimeout().toMillis() + "ms");
    shared.put("quota-backend-bytes", Long.toString(service.space().quotaBytes()));
    // Absent without the flags, as in the reports of older releases.
    if (service.space().protectsQuota()) {
      shared.put("protect-quota", "true");
    }
    if (!service.space().prefixQuotas().isEmpty()) {
      shared.put("prefix-quota", PrefixQuotas.format(service.space().prefixQuotas()));
    }
    if (!service.space().reservedPrefixes().isEmpty()) {
      shared.put("reserved-prefixes", ReservedPrefixes.format(service.space().reservedPrefixes()));
    }
    shared.put("auto-compaction", text(service.space().autoCompaction()));
    shared.put("max-request-bytes", Integer.toString(service.requests().maxBytes()));
    shared.put("max-txn-ops", Integer.toString(service.requests().maxTxnOps()));
    shared.put("max-learners", Integer.toString(service.membership().maxLearners()));
    return shared;
  }

  private static String text(AutoCompaction compaction) {
    return switch (compaction) {
      case AutoCompaction.Off _ -> "off";
      case AutoCompaction.Periodic(var time) -> time.toSeconds() + "s";
      case AutoCompaction.Revisions(var count) -> count + " revisions";
    };
  }

  private Diagnosis diagnosis(DiskProbe.Result disk) {
    var found = new Diagnosis(parts.settings().name(), machine.get());
    Supplier<Room> room = () -> roomIn(Resource.QUOTA, parts.config().quota());
    var status = parts.status().status();
    boolean leads = parts.settings().memberId().equals(status.leader());
    found.leader(status.leader() != null, parts.status().missingVotes());
    if (parts.status().hasLostData()) {
      found.lostData();
    }
    Optional.ofNullable(parts.withdrawal().cause()).ifPresent(found::withdrawn);
    parts.state().alarms().effective().stream()
        .map(Diagnosis::nameOf)
        .distinct()
        .forEach(alarm -> found.alarm(alarm, room));
    found.lag(status.commitIndex() - status.lastApplied());
    disk(found, disk, leads);
    space(found, room);
    LastRecovery.of(parts.state().store().lineage()).ifPresent(last -> last.addTo(found));
    growth(found);
    process(found);
    certificates(new FileDiagnosis(found));
    if (status.leader() != null) {
      OwnMachine.harmfulRecoveryFile().ifPresent(new FileDiagnosis(found)::recoverySettings);
    }
    parts.instruments().checks().forEach(check -> check.accept(found));
    var slowest = hub.slowest();
    found.watcher(slowest.client(), slowest.revisions());
    found.clients(parts.insight().clients());
    found.delays(delays.clients());
    found.audit(parts.insight().audit().lost());
    var metrics = parts.instruments().registry();
    ClientLimits.addTo(found, name -> metrics.value(name).orElse(Double.NaN));
    found.rejectedEntries((long) metrics.value("sampo_refused_entries").orElse(0));
    found.backups(name -> (long) metrics.value(name).orElse(-1), backups().orElse(null));
    return found;
  }

  private void space(Diagnosis found, Supplier<Room> room) {
    long indexLimit = parts.config().memory().indexLimit();
    found.space(
        parts.state().store().view().liveBytes(),
        parts.config().quota(),
        history.growthPerSecond("bytesInUse").orElse(0),
        room);
    found.index(
        parts.indexBytes(),
        indexLimit,
        history.growthPerSecond("indexBytes").orElse(0),
        bytes -> new HeapNeed(bytes).advice(),
        () -> roomIn(Resource.INDEX, indexLimit));
  }

  private Room roomIn(Resource resource, long limit) {
    var keys = parts.state().store().view().current();
    return new Room(
        compactionFor(resource, limit),
        keys.sample(resource, SAMPLED_KEYS, SAMPLED_KEY_BYTES),
        keys::bytesBelow,
        keys::countBelow);
  }

  /// The revision of a compaction that brings a resource well below its limit, and keeps the newer
  /// history if it can. It is 0 if there is room, or the current keys are the cause, so that
  /// history would be lost in vain.
  private long compactionFor(Resource resource, long limit) {
    var view = parts.state().store().view();
    long used = resource == Resource.INDEX ? view.indexBytes() : view.liveBytes();
    long old = used - view.current().bytes(resource);
    if (used <= limit / 2 || old <= used / 10) {
      return 0;
    }
    double share = (used - limit / 2.0) / old;
    long revision =
        share >= 1 ? view.revision() : view.revisionThatFrees(resource, Math.max(0.5, share));
    return revision > view.compactRevision() ? revision : 0;
  }

  /// The name of another voter that this member hears; empty if there is none.
  private String successor() {
    var status = parts.status().status();
    return members.get().stream()
        .filter(member -> {
          var id = new MemberId(member.getID());
          return !id.equals(status.self())
              && status.voters().contains(id)
              && parts.leaderHistory().isConnected(id);
        })
        .map(Member::getName)
        .findFirst()
        .orElse("");
  }

  private void disk(Diagnosis found, DiskProbe.Result disk, boolean leads) {
    switch (disk) {
      case DiskProbe.Stalled _ -> found.diskStalls();
      case DiskProbe.Failed(var reason) -> found.diskFails(reason);
      case DiskProbe.Synced(var time) -> diskSpeed(found, time, leads);
    }
  }

  /// The writes to the log of the last minute tell the speed, or the probe if there were none but
  /// the first ones after the startup.
  private void diskSpeed(Diagnosis found, Duration probed, boolean leads) {
    long steps = parts.insight().journal().warmSteps(parts.time().nanoTime());
    double[] writes =
        Arrays.stream(history.latest("diskSyncP99Micros", (int) Math.min(RECENT, steps)))
            .filter(micros -> micros > 0)
            .sorted()
            .toArray();
    if (writes.length > 0) {
      var median = micros(writes[(writes.length - 1) / 2]);
      found.disk(median, micros(writes[writes.length - 1]), leads, successor());
    } else {
      found.disk(probed, probed, leads, successor());
    }
  }

  private static Duration micros(double micros) {
    return Duration.ofNanos((long) (micros * 1000));
  }

  private void growth(Diagnosis found) {
    prefixes.get().forEach(prefix -> prefix.addTo(found));
    for (var one : parts.insight().growing()) {
      found.growth(
          one.prefix(),
          one.from(),
          one.to(),
          Math.max(1, one.steps() * Insight.STEP.toSeconds() / 60));
    }
  }

  private void process(Diagnosis found) {
    var heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    found.memory(heap.getUsed(), heap.getMax(), containerMemory());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      found.files(unix.getOpenFileDescriptorCount(), unix.getMaxFileDescriptorCount());
    }
    try {
      found.freeDisk(parts.disk().free(), parts.config().journal().diskReserve());
    } catch (UncheckedIOException unknown) {
      return; // The member itself will say more about such a disk.
    }
  }

  private static long containerMemory() {
    return MEMORY_LIMITS.stream()
        .mapToLong(HealthChecks::limit)
        .filter(limit -> limit > 0)
        .findFirst()
        .orElse(0);
  }

  /// The limit in a file; 0 if it has none.
  private static long limit(Path file) {
    try {
      long limit = Long.parseLong(Files.readString(file).strip());
      return limit > Long.MAX_VALUE / 4 ? 0 : limit;
    } catch (IOException | NumberFormatException none) {
      return 0;
    }
  }

  private void certificates(FileDiagnosis found) {
    var tls = parts.certificates();
    var security = parts.settings().security();
    tls.reloadFailures().forEach(found::unusable);
    if (security.peers().source() instanceof CertificateSource.Secret(var file)) {
      found.secrets(tls.secretTextLines(), tls.secretFingerprints().size(), age(file));
    }
    var metrics = parts.instruments().registry();
    for (var side : List.of("client", "peer")) {

      metrics
          .value("sampo_%s_certificate_expiry_seconds".formatted(side))
          .ifPresent(left -> found.certificate(side, Duration.ofSeconds((long) left)));
    }
  }

  /// Zero for a file that cannot be read, which has a finding of its own.
  private Duration age(Path file) {
    try {
      return Duration.between(Files.getLastModifiedTime(file).toInstant(), parts.time().instant());
    } catch (IOException unreadable) {
      return Duration.ZERO;
    }
  }
}
