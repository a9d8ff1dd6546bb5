package sampo.junit;

import java.util.ArrayList;
import java.util.List;
import sampo.client.RenewingSession;
import sampo.client.Session;

/// The members of a class with [Sampo] or [SharedSampo], as a parameter of its tests. It causes the
/// faults that an application must survive. Each method blocks until its effect is complete.
/// Thread-safe.
///
/// ```java
/// @Sampo(members = 3)
/// class FailoverTest {
///   @Test
///   void aCartSurvivesTheLeader(SampoClient client, TestCluster cluster) {
///     new Carts(client).add("42", "bread");
///     cluster.stopLeader();
///     assertEquals(List.of("bread"), new Carts(client).of("42"));
///   }
/// }
/// ```
public final class TestCluster {

  /// The number of searches for the leader, which may change during one.
  private static final int SEARCHES = 10;

  private final List<TestMember> members;
  private final List<TestMember> running;

  TestCluster(List<? extends TestMember> members) {
    this.members = List.copyOf(members);
    this.running = new ArrayList<>(members);
  }

  /// The client URLs of all members, also of stopped ones, such as `http://127.0.0.1:41235`. They
  /// never change.
  public List<String> endpoints() {
    return members.stream().map(member -> member.clientUrl().toString()).toList();
  }

  /// Stops the leader as a rolling restart does: it hands over its leadership, ends its streams and
  /// closes its ports. It keeps its data.
  ///
  /// If a majority still runs, this returns when each of these members has the new leader.
  /// Otherwise it returns when the leader has stopped, and the cluster is down until [#startAll].
  /// That is so after the first call with one member, and after the second one with three.
  ///
  /// @return the endpoint of the stopped member
  /// @throws IllegalStateException if the cluster is down already
  public synchronized String stopLeader() {
    var leader = leader("stop the leader");
    running.remove(leader);
    leader.stop();
    if (hasMajority()) {
      catchUp();
    }
    return leader.clientUrl().toString();
  }

  /// Starts the stopped members again, with their data and endpoints. Returns when all members have
  /// a leader and all earlier writes. It also runs after each test, so a test need not clean up.
  public synchronized void startAll() {
    boolean hasStarted = false;
    for (var member : members) {
      hasStarted |= member.restart();
    }
    running.clear();
    running.addAll(members);
    if (hasStarted) {
      catchUp();
    }
  }

  /// Ends a lease as if its owner had not renewed it in time, without a word to that owner.
  ///
  /// When this returns, the lease and its keys are gone on all running members, so others can take
  /// its locks. **The owner may not know it yet**, as after a real expiry. The holder of a lock or
  /// a leadership learns of it within moments, and any other session with its next renewal. So a
  /// test awaits [sampo.client.HeldLock#lost], [Session#ended] or the reaction of its application.
  ///
  /// @throws IllegalStateException if the cluster is down, or has no such lease
  public synchronized void expire(long lease) {
    if (!leader("expire a lease").revoke(lease)) {
      throw new IllegalStateException(
          "cannot expire lease %x: it has ended already, or is not one of the members at %s"
              .formatted(lease, endpoints()));
    }
    catchUp();
  }

  /// As [#expire(long)], for the lease of a session.
  public void expire(Session session) {
    expire(session.lease());
  }

  /// As [#expire(long)], for the lease of [RenewingSession#current]. The session opens another one
  /// when it has learned of the loss; await that before a second call.
  public void expire(RenewingSession session) {
    expire(session.current().toCompletableFuture().join());
  }

  List<TestMember> members() {
    return members;
  }

  /// Waits until each running member has a leader and all earlier writes.
  synchronized void catchUp() {
    running.forEach(TestMember::catchUp);
  }

  private boolean hasMajority() {
    return running.size() > members.size() / 2;
  }

  private TestMember leader(String purpose) {
    if (!hasMajority()) {
      throw new IllegalStateException(
          "cannot %s: %d of %d members run, which is no majority. Call startAll() first"
              .formatted(purpose, running.size(), members.size()));
    }
    for (int search = 0; search < SEARCHES; search++) {
      for (var member : running) {
        if (member.catchUp()) {
          return member;
        }
      }
    }
    throw new IllegalStateException(
        "cannot %s: the leader changes all the time; see the log of the members on System.err"
            .formatted(purpose));
  }
}
