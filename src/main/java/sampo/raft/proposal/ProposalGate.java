package sampo.raft.proposal;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import sampo.etcd.EtcdError;
import sampo.history.ClockReading;
import sampo.raft.proposal.wire.Proposal;

/// The only way of a proposal into the log, so that every member can read and apply each entry.
///
/// 1. The bytes are parsed as the applier will parse them ([#read]).
/// 2. The request must follow the rules that do not depend on the store ([RequestChecks]).
/// 3. Fields that this release does not know are left out. A newer client may send them, and they
///    have no meaning for the members.
///
/// A member passes the requests of its clients through the gate before it proposes them. A leader
/// passes the proposals that other members forward through it before it appends them.
public final class ProposalGate {

  /// The deepest nesting of messages in an entry. A request arrives with at most 100 levels and
  /// gains one in the log, so an entry that has passed the gate is never too deep to be read.
  private static final int MAX_DEPTH = 1_000;

  /// The encoded tag of the number of a request.
  private static final byte ID_TAG = 8;

  /// The two bytes of the encoded tag of a change of the members, the first one in the lower byte.
  private static final int MEMBER_CHANGE_TAG = 0xea | 1 << 8;

  /// Up to this size, copying a proposal costs less than parsing it from two arrays.
  private static final int MAX_COPIED_BYTES = 32 << 10;

  private static final Parser<Proposal> KNOWN_FIELDS =
      DiscardUnknownFieldsParser.wrap(Proposal.parser());

  private ProposalGate() {}

  /// Encodes a request of this member.
  ///
  /// Fails with the errors of [RequestChecks].
  public static ByteString admit(Proposal request) {
    try {
      return admit(request.toByteString());
    } catch (InvalidProtocolBufferException unreadable) {
      throw new IllegalStateException("a proposal of this member is unreadable", unreadable);
    }
  }

  /// Checks a proposal that another member has forwarded.
  ///
  /// Fails with the errors of [RequestChecks], and with PERMISSION_DENIED for a decision that only
  /// a leader may make.
  ///
  /// @return the bytes for the log
  /// @throws InvalidProtocolBufferException if the bytes are no proposal that this release knows
  public static ByteString admitForwarded(ByteString encoded)
      throws InvalidProtocolBufferException {
    var proposal = parse(encoded);
    switch (ProposalKind.of(proposal)) {
      case LEASE_CHECKPOINT -> throw EtcdError.PERMISSION_DENIED.exception();
      case LEASE_END -> {
        if (proposal.hasLeaseExpiries()) {
          throw EtcdError.PERMISSION_DENIED.exception();
        }
      }
      case PUT,
          DELETE_RANGE,
          TXN,
          COMPACTION,
          LEASE_GRANT,
          ALARM,
          AUTH,
          MEMBER,
          WRITER,
          UNKNOWN -> {}
    }
    return checked(proposal, encoded);
  }

  private static ByteString admit(ByteString encoded) throws InvalidProtocolBufferException {
    return checked(parse(encoded), encoded);
  }

  private static ByteString checked(Proposal proposal, ByteString encoded)
      throws InvalidProtocolBufferException {
    if (ProposalKind.of(proposal) == ProposalKind.UNKNOWN) {
      throw new InvalidProtocolBufferException("no request that this release knows");
    }
    RequestChecks.check(proposal);
    return proposal.getSerializedSize() == encoded.size() ? encoded : proposal.toByteString();
  }

  private static Proposal parse(ByteString encoded) throws InvalidProtocolBufferException {
    return parse(KNOWN_FIELDS, encoded, true);
  }

  /// Adds the leader's time to a proposal that has passed the gate, without parsing it: protobuf
  /// merges concatenated messages, and the last value of a field wins.
  public static ByteString stamp(ByteString proposal, ClockReading now) {
    byte[] time =
        Proposal.newBuilder()
            .setAppendTime(now.millis())
            .setAppendClock(now.clock())
            .setAppendStepped(now.stepped())
            .build()
            .toByteArray();
    if (proposal.size() > MAX_COPIED_BYTES) {
      return proposal.concat(UnsafeByteOperations.unsafeWrap(time));
    }
    byte[] both = new byte[proposal.size() + time.length];
    proposal.copyTo(both, 0);
    System.arraycopy(time, 0, both, proposal.size(), time.length);
    return UnsafeByteOperations.unsafeWrap(both);
  }

  /// Parses the data of an entry. The result does not keep them in memory, nor their message.
  ///
  /// @throws InvalidProtocolBufferException if they have not passed the gate
  public static Proposal read(ByteString data) throws InvalidProtocolBufferException {
    return parse(Proposal.parser(), data, false);
  }

  /// A proposal in one array. Protobuf would copy the values of one that has arrived in parts
  /// twice.
  private static ByteString joined(ByteString data) {
    return data.size() > MAX_COPIED_BYTES && data.asReadOnlyByteBufferList().size() > 1
        ? UnsafeByteOperations.unsafeWrap(data.toByteArray())
        : data;
  }

  /// Whether a proposal that has passed the gate changes the members of the cluster. The leader
  /// asks this about each proposal, so that the answer is found without parsing: the number of the
  /// request comes first, then the request.
  public static boolean changesMembers(ByteString proposal) {
    int position = 0;
    if (!proposal.isEmpty() && proposal.byteAt(0) == ID_TAG) {
      do {
        position++;
      } while (proposal.byteAt(position) < 0);
      position++;
    }
    return proposal.size() > position + 1
        && proposal.byteAt(position) == (byte) MEMBER_CHANGE_TAG
        && proposal.byteAt(position + 1) == MEMBER_CHANGE_TAG >> 8;
  }

  /// The identity of a request that has passed the gate.
  public static RequestId requestOf(ByteString data) {
    return RequestId.of(view(data));
  }

  /// A proposal that has passed the gate. It refers to the keys and values in `data`.
  public static Proposal view(ByteString data) {
    try {
      return parse(Proposal.parser(), data, true);
    } catch (InvalidProtocolBufferException unreadable) {
      throw new IllegalStateException("a proposal of this member is unreadable", unreadable);
    }
  }

  /// @param share whether the proposal refers to the keys and values in `encoded` instead of copies
  private static Proposal parse(Parser<Proposal> parser, ByteString encoded, boolean share)
      throws InvalidProtocolBufferException {
    var in = (share ? joined(encoded) : encoded).newCodedInput();
    in.setRecursionLimit(MAX_DEPTH);
    in.enableAliasing(share);
    var proposal = parser.parseFrom(in);
    in.checkLastTagWas(0);
    return proposal;
  }
}
