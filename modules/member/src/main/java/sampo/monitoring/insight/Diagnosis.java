package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.critical;
import static sampo.monitoring.insight.Finding.Severity.info;
import static sampo.monitoring.insight.Finding.Severity.warning;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.raft.impairment.Impairment;

/// The rules by which a member finds out what is wrong with it. Each method judges one thing, and
/// adds a [Finding] if it is not as it should be.
public final class Diagnosis {

  /// etcd's alerts for a slow disk begin at 500 ms. A leader loses time for every write long
  /// before.
  private static final Duration SLOW_DISK = Duration.ofMillis(100);

  private static final Duration VERY_SLOW_DISK = Duration.ofMillis(500);
  private static final Duration STALL = Duration.ofSeconds(1);

  /// A machine that lacks CPU time has shorter waits without any load. The web page has the same
  /// value.
  static final Duration LONG_DELAY = Duration.ofSeconds(1);

  /// The default of `etcdctl` and `sampo`.
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(5);

  private static final long LAG = 1000;
  private static final long WATCH_LAG = 1000;
  private static final long FEW_FILES = 4096;
  private static final double ALMOST = 0.8;
  private static final double LIMIT = 0.95;
  private static final Duration DAY = Duration.ofDays(1);

  private static final double GREEDY_BYTES = 100e6;
  private static final double GREEDY_SHARE = 0.5;

  /// The member in the CORRUPT alarm of `snapshot save --fence`. It is no real one, and not 0,
  /// which stands for all: they would stop their scheduled backups.
  public static final long FENCE_MEMBER = 1;

  private final String member;
  private final MemberSite machine;
  private final List<Finding> findings = new ArrayList<>();

  /// @param member the name of the member
  public Diagnosis(String member) {
    this(member, MemberSite.UNKNOWN);
  }

  public Diagnosis(String member, MemberSite machine) {
    this.member = member;
    this.machine = machine;
  }

  MemberSite machine() {
    return machine;
  }

  /// All findings, those that need action first.
  public List<Finding> findings() {
    return findings.stream().sorted((a, b) -> a.severity().compareTo(b.severity())).toList();
  }

  void add(String id, Finding.Severity severity, String text) {
    add(id, severity, text, "");
  }

  void add(String id, Finding.Severity severity, String text, String command) {
    findings.add(new Finding(id, severity, member, text, command));
  }

  /// @param reasons why no leader was elected
  public void leader(boolean isKnown, List<String> reasons) {
    if (!isKnown) {
      add(
          "no-leader",
          critical,
          "No leader: nobody can write. Start the members that are down, or connect them again."
              + (reasons.isEmpty() ? "" : " " + String.join("; ", reasons)));
    }
  }

  /// The member has withdrawn. That needs no action, unlike its cause, which has its own finding.
  /// But no other check sees a link that loses only large packets.
  public void withdrawn(Impairment cause) {
    String text = "It has withdrawn, and sends its clients to other members: " + cause.text();
    if (cause == Impairment.NO_ENTRIES) {
      String remedy = ". Check that packets of the full MTU pass between it and its peers.";
      add("withdrawn", warning, text + remedy);
    } else {
      add("withdrawn", info, text + ". It returns automatically.");
    }
  }

  /// The member has lost its data, and may not vote yet.
  public void lostData() {
    add(
        "lost-data",
        warning,
        "It has lost its data, and does not vote. If a majority still has its data, it gets them"
            + " back automatically, once all other members run and have elected a leader.");
  }

  /// @param entries the entries of the log that no member could apply, since startup
  public void rejectedEntries(long entries) {
    if (entries > 0) {
      add(
          "entry-rejected",
          warning,
          String.format(
                  Locale.ROOT,
                  "%,d log entries had no effect because of a bug. See \"When a log entry is"
                      + " rejected\" in",
                  entries)
              + " operations.md.");
    }
  }

  /// The name of an alarm for [#alarm].
  public static String nameOf(AlarmMember alarm) {
    return alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == FENCE_MEMBER
        ? "FENCE"
        : alarm.getAlarm().name();
  }

  public void alarm(String alarm, Supplier<Room> room) {
    switch (alarm) {
      case "FENCE" ->
          add(
              "fenced",
              critical,
              "snapshot save --fence has stopped all writes; no data are corrupt. If no other"
                  + " cluster has taken over, run `sampo alarm disarm`.");
      case "NOSPACE" ->
          addWithRoom(
              "no-space",
              critical,
              "The NOSPACE alarm is on: writes that add data are refused. Compact the history and"
                  + " remove unused keys, or raise --quota-backend-bytes; the alarm then ends by"
                  + " itself.",
              room.get());
      case "CORRUPT" ->
          add(
              "corrupt",
              critical,
              "The CORRUPT alarm is on: members have different data. The operations manual says how"
                  + " to find and replace the wrong one.");
      default -> add("alarm", critical, "The alarm " + alarm + " is on.");
    }
  }

  /// @param entries the committed entries that the store lacks
  public void lag(long entries) {
    if (entries > LAG) {
      add(
          "lag",
          warning,
          String.format(
                  Locale.ROOT,
                  "The store lacks %,d committed entries, so reads wait. Its processor or disk is"
                      + " too slow",
                  entries)
              + " for the load, or it has just started.");
    }
  }

  /// A write has been waiting for the disk for seconds.
  public void diskStalls() {
    add(
        "slow-disk",
        critical,
        "The disk does not answer: a write has not ended for seconds. Look at the disk"
            + " of --data-dir, and at the log of the operating system.");
  }

  /// The member cannot write a small file to its data folder.
  public void diskFails(String reason) {
    add("disk-error", critical, "The disk refuses writes: " + reason);
  }

  /// @param usual what 99 % of the writes to the log usually do not exceed now
  /// @param worst the same for the worst ten seconds of the last minute
  /// @param successor the name of a voter that could lead instead; empty if there is none
  public void disk(Duration usual, Duration worst, boolean isLeader, String successor) {
    boolean isSlow = usual.compareTo(SLOW_DISK) > 0;
    if (isSlow || worst.compareTo(STALL) > 0) {
      add(
          "slow-disk",
          usual.compareTo(VERY_SLOW_DISK) > 0 ? critical : warning,
          String.format(
                  Locale.ROOT,
                  "The disk %s: a write to the log %s %,d ms (p99), and should take less than 10"
                      + " ms.",
                  isSlow ? "is slow" : "has stalled",
                  isSlow ? "takes" : "took",
                  (isSlow ? usual : worst).toMillis())
              + (isLeader ? " This member leads, so every write of the cluster waits for it." : "")
              + " Move --data-dir to a faster disk, or move other programs away from this one."
              + (isLeader && !successor.isEmpty()
                  ? " To spare the writes until then, run `sampo move-leader %s`."
                      .formatted(MemberSite.word(successor))
                  : ""));
    }
  }

  /// @param used the bytes of keys and values
  /// @param quota the most that they may be
  /// @param perSecond by how much they grow

  public void space(long used, long quota, double perSecond, Supplier<Room> room) {
    var fill = new Fill(used, quota, perSecond);
    if (fill.isHigh()) {
      addWithRoom(
          "space",
          fill.severity(),
          "The store has %s. Writes are refused when it is full. Compact the history and remove"
                  .formatted(fill.describe())
              + " unused keys, or raise --quota-backend-bytes.",
          room.get());
    }
  }

  /// Only the room of `--reserved-prefixes` is left.
  public void storeFull() {
    add(
        "store-full",
        critical,
        "Current keys fill the store: writes that add data are rejected, except for leases and the"
            + " keys of --reserved-prefixes. Delete keys, or raise --quota-backend-bytes (the heap,"
            + " if the index is full); writes then resume automatically.");
  }

  private void addWithRoom(String id, Finding.Severity severity, String text, Room room) {
    add(id, severity, text + room.sentences());
  }

  /// @param used the memory of the index of keys
  /// @param limit the most that it may be
  /// @param perSecond by how much it grows
  /// @param need says how much memory a member needs for an index of some bytes
  public void index(
      long used, long limit, double perSecond, LongFunction<String> need, Supplier<Room> room) {
    var fill = new Fill(used, limit, perSecond);
    if (fill.isHigh()) {
      long wanted = used >= limit ? used : 2 * limit;
      addWithRoom(
          "index-memory",
          fill.severity(),
          String.format(
              Locale.ROOT,
              "The index of keys has %s. Writes are rejected when it is full, whatever the quota"
                  + " is. Delete keys and compact, or give the index room for %,d MB; %s.",
              fill.describe(),
              wanted >> 20,
              need.apply(wanted)),
          room.get());
    }
  }

  /// Bytes that grow towards a limit.
  private record Fill(long used, long limit, double perSecond) {

    Duration left() {
      return Duration.ofSeconds((long) Math.min(1e9, (limit - used) / Math.max(perSecond, 1e-3)));
    }

    boolean isHigh() {
      // The first load of a new cluster would otherwise count as growth that goes on.
      return used > limit * ALMOST || (used > limit / 20 && left().compareTo(DAY) < 0);
    }

    Finding.Severity severity() {
      return used > limit * LIMIT || left().compareTo(Duration.ofHours(1)) < 0 ? critical : warning;
    }

    String describe() {
      boolean isSoon = used < limit && left().compareTo(DAY) < 0;
      return String.format(Locale.ROOT, "%,d of %,d MB", used >> 20, limit >> 20)
          + (isSoon ? " and at its present growth is full in " + text(left()) : "");
    }
  }

  /// @param prefix the keys that only grow
  /// @param minutes the time in which they have grown from `from` to `to`
  public void growth(ByteString prefix, long from, long to, long minutes) {
    add(
        "growing-prefix",
        warning,
        String.format(
                Locale.ROOT,
                "The keys below \"%s\" only grow: from %,d to %,d in %d minutes. If none ends,"
                    + " give",
                LimitedPrefix.name(prefix),
                from,
                to,
                minutes)
            + " them leases or delete old ones.");
  }

  /// @param free the free bytes of the disk of the data directory
  public void freeDisk(long free, long reserve) {
    if (free < 2 * reserve) {
      add(
          "disk-full",
          free < reserve ? critical : warning,
          String.format(
                  Locale.ROOT,
                  "The disk of --data-dir has only %,d MB left. Below %,d MB writes are refused.",
                  free >> 20,
                  reserve >> 20)
              + " Free some space, or enlarge the volume.");
    }
  }

  /// @param container the memory that the process may use; 0 if there is no limit
  public void memory(long heapUsed, long heapMax, long container) {
    if (heapUsed > heapMax * LIMIT) {
      add(
          "heap",
          warning,
          String.format(
              Locale.ROOT,
              "The heap is almost full: %,d of %,d MB. Give the member more memory (SAMPO_HEAP).",
              heapUsed >> 20,
              heapMax >> 20));
    }
    if (container > 0 && heapMax > container * ALMOST) {
      add(
          "container-memory",
          warning,
          String.format(
                  Locale.ROOT,
                  "The heap may grow to %,d MB, but the container has %,d MB: the member may be"
                      + " killed.",
                  heapMax >> 20,
                  container >> 20)
              + " Raise the limit of the container or lower SAMPO_HEAP.");
    }
  }

  public void files(long open, long max) {
    if (open > max * ALMOST || max < FEW_FILES) {
      // Any other process may be in a container, whose ids mean other processes at the host.
      boolean isUnit = machine.kind() == MemberSite.Kind.SYSTEMD;
      add(
          "open-files",
          open > max * ALMOST ? critical : warning,
          String.format(
              Locale.ROOT,
              "%,d of %,d files are open. Raise the limit of open files to 65536.%s",
              open,
              max,
              isUnit ? " The command raises it until the next restart." : ""),
          isUnit
              ? machine.run(
                  "prlimit --pid %s --nofile=%s"
                      .formatted(machine.pid(), Math.max(65_536, 2 * max)))
              : "");
    }
  }

  /// @param watcher the address of the client that is farthest behind
  public void watcher(String watcher, long revisions) {
    if (revisions > WATCH_LAG) {
      add(
          "slow-watcher",
          warning,
          String.format(
                  Locale.ROOT,
                  "A watcher%s is %,d revisions behind: its client does not read, or too slowly."
                      + " Look at",
                  watcher.isEmpty() ? "" : " of " + watcher,
                  revisions)
              + " that client; it misses events once they are compacted.");
    }
  }

  /// Finds a client that reads most of what this member sends.
  public void clients(List<Load.Client> clients) {
    long all = clients.stream().mapToLong(Load.Client::bytes).sum();
    for (var one : clients) {
      if (one.bytes() > GREEDY_BYTES && one.bytes() > all * GREEDY_SHARE) {
        add(
            "greedy-client",
            info,
            String.format(
                    Locale.ROOT,
                    "%s%s has moved %,d MB in a minute, %d %% of all. If it reads the same keys"
                        + " again",
                    one.address(),
                    one.user().isEmpty() ? "" : " (" + one.user() + ")",
                    (long) (one.bytes() / 1e6),
                    100 * one.bytes() / all)
                + " and again, let it watch them. If it writes, reduce the size or the rate of its"
                + " values.");
      }
    }
  }

  /// Reports each queue in which a client has waited long.
  ///
  /// @param delays the longest first
  public void delays(List<Load.Delay> delays) {
    var seen = new HashSet<String>();
    for (var one : delays) {
      if (one.micros() >= LONG_DELAY.toNanos() / 1000 && seen.add(one.queue())) {
        add(
            "delayed-client",
            one.micros() >= CLIENT_TIMEOUT.toNanos() / 1000 ? warning : info,
            String.format(
                Locale.ROOT,
                "%s%s has waited %,d ms for %s, with %,d request%s in the queue. The member is"
                    + " saturated, and delays the clients that ask for the most. Reduce their load,"
                    + " or give the members more resources.",
                one.address(),
                one.user().isEmpty() ? "" : " (" + one.user() + ")",
                one.micros() / 1000,
                one.waitsFor(),
                one.requests(),
                one.requests() == 1 ? "" : "s"));
      }
    }
  }

  /// @param lost the lines of the audit log that are lost since the start
  public void audit(long lost) {
    if (lost > 0) {
      add(
          "audit-lost",
          warning,
          String.format(
                  Locale.ROOT,
                  "%,d lines of the audit log are lost, because its disk was full or too slow. Give"
                      + " it more",
                  lost)
              + " space; the log of the member says when it happened.");
    }
  }

  /// @param metric returns the value of a metric, and -1 if the member does not have it
  /// @param state null for a member without a `--backup-dir`
  public void backups(ToLongFunction<String> metric, @Nullable BackupState state) {
    new BackupDiagnosis(this, metric, state).check();
  }

  /// A duration in the largest unit of which it has at least two.
  static String text(Duration time) {
    if (time.toDays() >= 2) {
      return time.toDays() + " days";
    } else if (time.toHours() >= 2) {
      return time.toHours() + " hours";
    }
    return time.toMinutes() >= 2 ? time.toMinutes() + " minutes" : time.toSeconds() + " s";
  }
}
