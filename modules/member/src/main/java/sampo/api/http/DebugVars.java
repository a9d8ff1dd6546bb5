package sampo.api.http;

import actors.RaftStatus;
import actors.RoleName;
import com.google.gson.JsonObject;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// `/debug/vars`: the variables that etcd publishes by Go's `expvar`, as far as a JVM has them.
/// `memstats` contains only the sizes of the heap, and `raft.status` lacks the progress of the
/// peers.
final class DebugVars {

  private DebugVars() {}

  static Response of(RaftStatus raft) {
    var vars = new JsonObject();
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      vars.addProperty("file_descriptor_limit", unix.getMaxFileDescriptorCount());
    }
    vars.add("memstats", memory());
    vars.add("raft.status", status(raft));
    return Response.json(vars + "\n");
  }

  private static JsonObject memory() {
    var heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    var memory = new JsonObject();
    memory.addProperty("Alloc", heap.getUsed());
    memory.addProperty("HeapAlloc", heap.getUsed());
    memory.addProperty("HeapSys", heap.getCommitted());
    return memory;
  }

  private static JsonObject status(RaftStatus raft) {
    var leader = raft.leader();
    var status = new JsonObject();
    status.addProperty("id", Long.toHexString(raft.self().value()));
    status.addProperty("term", raft.term());
    status.addProperty("commit", raft.commitIndex());
    status.addProperty("lead", leader == null ? "0" : Long.toHexString(leader.value()));
    status.addProperty("raftState", state(raft.role()));
    status.addProperty("applied", raft.lastApplied());
    return status;
  }

  /// The name of a role in etcd's Raft library.
  private static String state(RoleName role) {
    return switch (role) {
      case LEADER -> "StateLeader";
      case CANDIDATE -> "StateCandidate";
      case PRE_CANDIDATE -> "StatePreCandidate";
      case FOLLOWER, BOOTSTRAPPING, RECOVERING -> "StateFollower";
    };
  }
}
