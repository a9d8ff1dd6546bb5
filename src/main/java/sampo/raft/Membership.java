package sampo.raft;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import sampo.raft.proposal.wire.ClusterMember;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// The members of a cluster: voters, and learners, which have the log but no vote (thesis §4.2.1).
///
/// Each change concerns one member. So any majority before a change and any majority after it have
/// a voter in common (thesis §4.1).
///
/// @param voters sorted by id, without duplicates
/// @param learners sorted by id, without duplicates
/// @param joining the learners that the leader makes voters as soon as they have the log
/// @param peerUrls the URLs at which its peers reach each member; empty for a member whose URLs are
///   not known here
public record Membership(
    List<MemberId> voters,
    List<MemberId> learners,
    Set<MemberId> joining,
    Map<MemberId, List<String>> peerUrls) {

  /// Whether a member votes.
  public enum Standing {
    VOTER,
    /// Without a vote.
    LEARNER,
    /// Without a vote until it has the log.
    JOINING
  }

  public Membership {
    voters = voters.stream().sorted().distinct().toList();
    learners = learners.stream().sorted().distinct().toList();
    joining = Collections.unmodifiableSet(new TreeSet<>(joining));
    peerUrls = Map.copyOf(peerUrls);
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("a cluster needs a voter");
    }
    if (learners.stream().anyMatch(voters::contains) || !learners.containsAll(joining)) {
      throw new IllegalArgumentException("a member is both voter and learner: " + learners);
    }
  }

  /// The members that an entry of the kind [Entry.Kind#MEMBERSHIP] names.
  ///
  /// @throws IllegalArgumentException if the entry is not of this kind
  public static Membership of(Entry entry) {
    return decode(change(entry).getMembersList());
  }

  static MemberChange change(Entry entry) {
    try {
      return Proposal.parseFrom(entry.data()).getMemberChange();
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalArgumentException("entry " + entry.id() + " names no members", damaged);
    }
  }

  /// Whether an entry names the members with which the cluster began.
  public static boolean isFirst(Entry entry) {
    return change(entry).getKind() == MemberChange.Kind.FIRST;
  }

  /// Members as a proposal contains them.
  public static Membership decode(List<ClusterMember> encoded) {
    var voters = new ArrayList<MemberId>();
    var learners = new ArrayList<MemberId>();
    var joining = new HashSet<MemberId>();
    var urls = new TreeMap<MemberId, List<String>>();
    for (ClusterMember member : encoded) {
      var id = new MemberId(member.getId());
      (member.getIsLearner() ? learners : voters).add(id);
      if (member.getIsJoining()) {
        joining.add(id);
      }
      urls.put(id, List.copyOf(member.getPeerUrlsList()));
    }
    return new Membership(voters, learners, joining, urls);
  }

  /// These members as a proposal contains them.
  public List<ClusterMember> encode() {
    return members().stream()
        .map(id ->
            ClusterMember.newBuilder()
                .setId(id.value())
                .addAllPeerUrls(urlsOf(id))
                .setIsLearner(!isVoter(id))
                .setIsJoining(joining.contains(id))
                .build())
        .toList();
  }

  /// Voters and learners, in the order of their ids.
  public List<MemberId> members() {
    return Stream.concat(voters.stream(), learners.stream()).sorted().toList();
  }

  public boolean contains(MemberId member) {
    return voters.contains(member) || learners.contains(member);
  }

  public boolean isVoter(MemberId member) {
    return voters.contains(member);
  }

  public List<String> urlsOf(MemberId member) {
    return peerUrls.getOrDefault(member, List.of());
  }

  /// All members except `self`.
  public List<MemberId> peersOf(MemberId self) {
    return members().stream().filter(member -> !member.equals(self)).toList();
  }

  public Quorum quorum() {
    return new Quorum(voters.size());
  }

  /// Whether these members include a majority of the voters. Other members do not count.
  public boolean hasQuorumIn(Set<MemberId> members) {
    return quorum().isReachedBy((int) voters.stream().filter(members::contains).count());
  }

  // -- changes

  /// The cluster that remains when all members but one are given up.
  public Membership only(MemberId member) {
    return new Membership(List.of(member), List.of(), Set.of(), Map.of(member, urlsOf(member)));
  }

  /// This cluster with one member more, or with another standing or other URLs of a member.
  public Membership with(MemberId member, Standing standing, List<String> urls) {
    var newVoters = without(member, voters);
    var newLearners = without(member, learners);
    var newJoining = new HashSet<>(without(member, joining));
    (standing == Standing.VOTER ? newVoters : newLearners).add(member);
    if (standing == Standing.JOINING) {
      newJoining.add(member);
    }
    var newUrls = new TreeMap<>(peerUrls);
    newUrls.put(member, List.copyOf(urls));
    return new Membership(newVoters, newLearners, newJoining, newUrls);
  }

  /// This cluster without one of its members.
  ///
  /// @throws IllegalArgumentException if no voter would remain
  public Membership without(MemberId member) {
    var urls = new TreeMap<>(peerUrls);
    urls.remove(member);
    return new Membership(
        without(member, voters),
        without(member, learners),
        new HashSet<>(without(member, joining)),
        urls);
  }

  /// The standing of one of the members.
  public Standing standingOf(MemberId member) {
    if (isVoter(member)) {
      return Standing.VOTER;
    }
    return joining.contains(member) ? Standing.JOINING : Standing.LEARNER;
  }

  private static List<MemberId> without(MemberId member, Collection<MemberId> some) {
    var others = new ArrayList<>(some);
    others.remove(member);
    return others;
  }

  /// Whether each majority of this cluster has a voter in common with each majority of another one,
  /// because their voters differ in one member at most.
  boolean overlaps(Membership other) {
    var different = new HashSet<>(voters);
    for (MemberId voter : other.voters()) {
      if (!different.add(voter)) {
        different.remove(voter);
      }
    }
    return different.size() <= 1;
  }
}
