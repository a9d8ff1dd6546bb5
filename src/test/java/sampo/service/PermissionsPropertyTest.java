package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.UserAddOptions;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.fixture.JvmMember;
import sampo.service.UserActs.Act;
import sampo.service.request.Caller;
import sampo.state.auth.AuthState;
import sampo.util.threads.Failures;

/// Tests that no response reveals a key that the user may not read, and that no request changes a
/// key that the user may not write. Random requests of all kinds (nested transactions, streams,
/// watches, leases, locks, elections) are compared with a model of the permissions.
///
/// This class finds a missing check in a combination of operations that no example has.
@Tag("slow")
final class PermissionsPropertyTest {

  private static final int SEEDS = 30;
  private static final int REQUESTS = 250;

  private final JvmMember member = JvmMember.start();
  private final ExecutorService connection = Executors.newSingleThreadExecutor();
  private final Caller inside = Caller.inside(Runnable::run);
  private final Caller user = new Caller(connection, new Caller.Credentials(null, "user"));
  private final KeyRights rights = new KeyRights();
  private final Map<Act, Integer> allowed = new EnumMap<>(Act.class);
  private final Map<Act, Integer> denied = new EnumMap<>(Act.class);

  @BeforeEach
  void enable() {
    var auth = member.auth();
    for (var name : List.of(AuthState.ROOT, "user")) {
      auth.addUser(
              AuthUserAddRequest.newBuilder()
                  .setName(name)
                  .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                  .build(),
              inside)
          .join();
      giveRole(name);
    }
    auth.enable(AuthEnableRequest.getDefaultInstance(), inside).join();
  }

  /// Creates a role with the name of a user, and grants it to this user.
  private void giveRole(String name) {
    var auth = member.auth();
    auth.addRole(AuthRoleAddRequest.newBuilder().setName(name).build(), inside).join();
    auth.grantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build(), inside)
        .join();
  }

  @AfterEach
  void close() {
    member.close();
    connection.shutdown();
  }

  @Test
  void requestsRevealAndChangeOnlyPermittedKeys() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var random = new Random(seed);
      reset();
      for (int i = 0; i < REQUESTS; i++) {
        if (i % 60 == 0) {
          grant(random);
        }
        check(random.nextInt(4) == 0 ? Act.TXN : any(random), random);
      }
    }
    for (var act : Act.values()) {
      assertThat(allowed.getOrDefault(act, 0)).as("%s allowed", act).isGreaterThan(5);
      if (act != Act.GRANT) {
        assertThat(denied.getOrDefault(act, 0)).as("%s denied", act).isGreaterThan(5);
      }
    }
  }

  private static Act any(Random random) {
    return Act.values()[random.nextInt(Act.values().length)];
  }

  /// Deletes all keys, leases and permissions.
  private void reset() {
    var leases = member.leases();
    for (long id : leases().keySet()) {
      leases.revoke(LeaseRevokeRequest.newBuilder().setID(id).build(), inside).join();
    }
    var all = DeleteRangeRequest.newBuilder().setKey(KeyRights.ALL).setRangeEnd(KeyRights.ALL);
    member.kv().deleteRange(all.build(), inside).join();
    var role = AuthRoleDeleteRequest.newBuilder().setRole("user").build();
    member.auth().deleteRole(role, inside).join();
    rights.clear();
    giveRole("user");
  }

  private void check(Act act, Random random) {
    var newest = putByOtherClient(random);
    var before = contents();
    var needs = Needs.of(before.keySet(), leases());
    try {
      var needed = new UserActs(member, random, user, needs, newest).run(act);
      assertThat(needed.read()).as("%s reveals", act).allMatch(rights::mayRead);
      assertThat(needed.written()).as("%s writes", act).allMatch(rights::mayWrite);
      allowed.merge(act, 1, Integer::sum);
    } catch (RuntimeException refused) {
      denied.merge(act, isDenied(refused) ? 1 : 0, Integer::sum);
    }
    assertThat(changed(before, contents())).as("%s changes", act).allMatch(rights::mayWrite);
  }

  private static Set<String> changed(Map<String, KeyValue> before, Map<String, KeyValue> after) {
    var keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
    return keys;
  }

  /// Another client puts a key, or joins the queue of a lock.
  private KeyValue putByOtherClient(Random random) {
    var name = RandomTxns.KEYS.get(random.nextInt(RandomTxns.KEYS.size()));
    var key = ByteString.copyFromUtf8(random.nextInt(4) == 0 ? name + "/1" : name);
    var put = PutRequest.newBuilder().setKey(key);
    var leases = List.copyOf(leases().keySet());
    if (!leases.isEmpty() && random.nextInt(3) == 0) {
      put.setLease(leases.get(random.nextInt(leases.size())));
    }
    var answer = member.kv().put(put.build(), inside).join();
    return KeyValue.newBuilder()
        .setKey(key)
        .setModRevision(answer.getHeader().getRevision())
        .build();
  }

  /// Adds a permission to the role and to the model.
  private void grant(Random random) {
    int from = random.nextInt(RandomTxns.KEYS.size());
    int to = Math.min(RandomTxns.KEYS.size(), from + random.nextInt(4));
    var end = (char) ('a' + to);
    var permission =
        Permission.newBuilder()
            .setPermType(Permission.Type.forNumber(random.nextInt(3)))
            .setKey(ByteString.copyFromUtf8(RandomTxns.KEYS.get(from)))
            .setRangeEnd(to <= from ? ByteString.EMPTY : ByteString.copyFromUtf8("" + end))
            .build();
    member
        .auth()
        .grantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName("user").setPerm(permission).build(),
            inside)
        .join();
    rights.add(permission);
  }

  private Map<String, KeyValue> contents() {
    var all = RangeRequest.newBuilder().setKey(KeyRights.ALL).setRangeEnd(KeyRights.ALL).build();
    Map<String, KeyValue> contents = new TreeMap<>();
    for (var pair : member.kv().range(all, inside).join().getKvsList()) {
      contents.put(pair.getKey().toStringUtf8(), pair);
    }
    return contents;
  }

  private Map<Long, List<String>> leases() {
    var leases = member.leases();
    Map<Long, List<String>> keys = new TreeMap<>();
    for (var lease :
        leases.leases(LeaseLeasesRequest.getDefaultInstance(), inside).join().getLeasesList()) {
      var request = LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).setKeys(true);
      var answer = leases.timeToLive(request.build(), inside).join();
      keys.put(lease.getID(), answer.getKeysList().stream().map(ByteString::toStringUtf8).toList());
    }
    return keys;
  }

  private static boolean isDenied(RuntimeException failure) {
    return String.valueOf(Failures.cause(failure).getMessage()).contains("permission denied");
  }
}
