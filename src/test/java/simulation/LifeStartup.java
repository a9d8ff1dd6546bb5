package simulation;

import checkers.Property;
import com.google.common.collect.Maps;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.config.Identity;
import sampo.config.InitialCluster;
import sampo.config.Settings.ClusterState;
import sampo.startup.BackupDirContents;
import sampo.startup.Decision;
import sampo.startup.Disk;
import sampo.startup.MemberRecord;
import sampo.startup.Standing;
import sampo.startup.Startup;
import sampo.startup.StartupEnvironment;
import sampo.startup.StartupFlags;

/// Runs the shipped [Startup] in a [Life]. It stands in for `MemberStartup`, `PeerSurvey` and
/// `LocalMachine`, and must change with them.
final class LifeStartup implements StartupEnvironment {

  static final long BUMP = 1_000_000_000;

  private static final Set<sampo.remoting.Capability> CAPABILITIES =
      EnumSet.allOf(sampo.remoting.Capability.class);

  /// The process ends between two steps.
  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final LifeHost host;
  private final Life life;
  private final StartupFlags flags;
  private final Startup startup;
  private final Map<AskProtocol.Answer, Standing> decoded = new HashMap<>();
  private final Map<Standing.Waiting, AskProtocol.Answer> encoded = new HashMap<>();
  private @Nullable LifeDirectory staged;
  private boolean isStagedDeclared;

  /// The duration of the last step.
  private long busyNanos;

  private boolean atPeerPort;
  private int roundsInVain;
  private long nextLine;

  /// The responses of the last round of questions.
  private Map<String, Standing> lastRound = Map.of();

  LifeStartup(LifeHost host, StartupFlags flags, Disk disk) {
    this.host = host;
    this.life = host.life;
    this.flags = flags;
    this.startup = new Startup(flags, disk, this);
  }

  void step(Map<String, Standing> responses) {
    try {
      busyNanos = 0;
      follow(startup.step(responses));
    } catch (Crash crash) {
      life.count(host, "crashes during a recovery");
      host.restart();
    } catch (IOException | InterruptedException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private void follow(Decision.Step step) {
    switch (step) {
      case Decision.Resume() -> open("Resume", null);
      case Decision.Join(var identity) -> open("Join " + identity.basis(), identity);
      case Decision.Bootstrap(var identity) -> {
        host.cluster.checker.bootstraps(host, flags, hasAskedInVain(), silent());
        open(
            identity.members() == null ? "Bootstrap " + identity.basis() : "BootstrapAlone",
            identity);
      }
      case Decision.Reject(var cause, var reason) -> {
        advise("Reject", new Decision.Wait(cause, List.of(host.address), reason));
        host.restartAfter(3 * Life.SECOND);
      }
      case Decision.Ask() -> host.after(busyNanos + 1_000_000, this::ask);
      case Decision.Wait wait -> {
        advise("Wait", wait);
        host.after(Life.SECOND, this::ask);
      }
    }
  }

  private void open(String decision, @Nullable Identity identity) {
    life.count(host, "decision " + decision);
    host.open(flags, identity);
  }

  private void advise(String decision, Decision.Wait advice) {
    if (!advice.equals(host.advice) || life.queue.now() >= nextLine) {
      nextLine = life.queue.now() + 3 * Life.SECOND;
      var remedies = startup.remedies(advice.cause(), advice.members());
      host.printed = LifeShell.SUPERVISOR.explain(advice.reason(), remedies).lines();
    }
    if (!advice.equals(host.advice)) {
      life.count(host, "decision " + decision + " " + advice.cause());
      life.detail(advice::reason);
      host.advice = advice;
    }
  }

  // -- the survey

  AskProtocol.@Nullable Answer respond() {
    return atPeerPort
        ? encoded.computeIfAbsent(startup.standing(), each -> each.encode(CAPABILITIES))
        : null;
  }

  /// Each process responds at another time, and a round ends with its last response or timeout.
  private void ask() {
    Set<String> addresses = new TreeSet<>(startup.toAsk());
    if (addresses.isEmpty()) {
      step(Map.of());
      return;
    }
    if (roundsInVain == (!atPeerPort && flags.state() != ClusterState.EXISTING ? 1 : 10)) {
      atPeerPort = !atPeerPort;
      roundsInVain = 0;
    }
    var round = new HashMap<String, Standing>();
    for (String address : addresses) {
      Consumer<Standing> done =
          response -> {
            if (round.putIfAbsent(address, response) == null && round.size() == addresses.size()) {
              endRound(round);
            }
          };
      host.after(2 * Life.SECOND, () -> done.accept(Standing.decode(null)));
      host.after(
          life.random.nextLong(Life.SECOND / (life.oneIn(8) ? 1 : 20)),
          () -> askOne(address, done));
    }
  }

  private void askOne(String address, Consumer<Standing> done) {
    host.cluster.send(
        host,
        address,
        other -> {
          var response = other.respond();
          if (response != null && host.startup == this) {
            host.cluster.send(
                other,
                host.address,
                _ -> done.accept(decoded.computeIfAbsent(response, Standing::decode)));
          }
        });
  }

  private void endRound(Map<String, Standing> round) {
    boolean stays = round.values().stream().anyMatch(each -> each.keepsAskerAt(atPeerPort));
    roundsInVain = stays ? 0 : roundsInVain + 1;
    lastRound = round;
    step(round);
  }

  /// Whether the last round of questions has left open that a cluster expects this member.
  private boolean hasAskedInVain() {
    return !lastRound.isEmpty()
        && (!silent().isEmpty() || lastRound.values().stream().noneMatch(this::listsThis));
  }

  private Set<String> silent() {
    return Maps.filterValues(lastRound, Standing.Silent.class::isInstance).keySet();
  }

  private boolean listsThis(Standing peer) {
    return peer instanceof Standing.Serving(var list)
        && list.getMembersList().stream()
            .anyMatch(each -> each.getPeerURLsList().contains(host.url.text()));
  }

  // -- the machine

  private void mayCrash() {
    if (host.isFragile && life.oneIn(4)) {
      host.isFragile = false;
      throw new Crash();
    }
  }

  @Override
  public Set<String> replicas() {
    return Set.of();
  }

  @Override
  public Disk.Inspected inspect() {
    return LifeMember.read(host).inspected();
  }

  @Override
  public BackupDirContents readBackups() {
    return host.location == null ? BackupDirContents.NONE : host.location.read(flags.restore());
  }

  @Override
  public void requestJoin(String address) {
    life.tally.add("decision RequestJoin");
    if (host.directory != null && host.directory.isRemoved) {
      life.fail(Property.REMOVAL_HOLDS, host + " asks to be added after its removal");
    }
    host.cluster.send(
        host,
        address,
        other -> {
          if (other.member != null) {
            other.member.members.join(List.of(host.url.text()));
          }
        });
  }

  @Override
  public NewCluster stage(Decision.Restore restore) throws Unavailable {
    mayCrash();
    var backup =
        Optional.ofNullable(host.cluster.files.get(restore.location()))
            .or(() ->
                Optional.ofNullable(host.location)
                    .filter(each -> each.isReadable)
                    .flatMap(each -> each.find(restore.timeline())))
            .orElseThrow(() -> new Unavailable("the state cannot be read"));
    var alone =
        new InitialCluster(Map.of(flags.name(), List.of(host.url)), "unique" + life.nextNumber());
    long revision = Math.max(restore.firstRevision(), backup.end().revision() + BUMP);
    staged = LifeDirectory.restored(backup, revision, alone, flags.name());
    isStagedDeclared = restore.isDeclared();
    busyNanos = life.random.nextLong(2 * Life.SECOND);
    return new NewCluster(staged.clusterId, revision);
  }

  @Override
  public void reserve(NewCluster cluster, Set<String> addresses, boolean isDeclared)
      throws Unavailable {
    var location = host.location;
    if (location != null) {
      if (!location.isWritable) {
        throw new Unavailable("the location cannot be written");
      }
      long token = MemberRecord.hash(flags.cluster().token());
      location.add(
          new MemberRecord(
              cluster.clusterId(), token, addresses, Set.of(), cluster.revision(), life.millis()));
      if (isDeclared) {
        location.noteDeclared(flags.restore(), cluster.clusterId(), life.millis());
      }
    }
    mayCrash();
  }

  @Override
  public void acceptStaged() {
    life.count(host, isStagedDeclared ? "decision Restore, declared" : "decision Restore");
    var checker = host.cluster.checker;
    checker.recovers(
        host, flags, isStagedDeclared, checker.fromBackup(staged.last, staged.revision));
    host.moveAside();
    mayCrash();
    host.directory = staged;
    mayCrash();
  }

  @Override
  public void continueAlone(long firstRevision) {
    if (host.directory.continuesAt == 0) {
      life.count(host, "decision Continue");
      var checker = host.cluster.checker;
      checker.recovers(host, flags, false, checker.fromDirectory(host.directory, firstRevision));
    }
    host.directory.continuesAt = firstRevision;
    mayCrash();
    LifeMember.force(host, firstRevision, this::mayCrash);
    mayCrash();
    host.directory.continuesAt = 0;
    host.directory.voided = "";
  }

  @Override
  public void vacateFor(Identity identity) {
    if (host.directory.clusterId != identity.clusterId()
        || !host.directory.member.equals(identity.member())) {
      host.moveAside();
    }
  }
}
