package differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import differential.step.Answer;
import differential.step.AuthStatusCheck;
import differential.step.DowngradeCall;
import differential.step.MemberStep;
import differential.step.Ranges;
import differential.step.Step;
import differential.step.UnaryCall;
import differential.step.WatchOnce;
import differential.step.WatchStep;
import io.grpc.Status.Code;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sampo.etcd.EtcdError;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmResponse;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleGetResponse;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.HashKVRequest;
import sampo.etcd.etcdserverpb.HashKVResponse;
import sampo.etcd.etcdserverpb.HashRequest;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseLeasesResponse;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberUpdateRequest;
import sampo.etcd.etcdserverpb.MoveLeaderRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.service.request.SortOrders;

/// All differences between Sampo, which follows etcd 3.7, and etcd 3.7 or an earlier version, like
/// 3.4, which Debian ships. Every other answer must be the same. A constant with a number is a
/// difference to earlier versions only; those without one are differences to all.
///
/// Three differences are missing, because the scripts of the KV service cannot reveal them without
/// leases or watches:
/// - Since 3.4.34 a compaction keeps a deletion at exactly the compacted revision, for watchers
///   that start there.
/// - Since 3.7 ranges with `keys_only` do not return leases.
/// - Since 3.7 the limit of a range in ascending key order is applied early, which returns the same
///   pairs with less work.
enum Difference {
  /// etcd validates the sort order and target since 3.6 (`checkRangeRequest` in `v3rpc/key.go`).
  /// Before, an unknown order was ignored and an unknown target crashed the process, so the old
  /// etcd does not get such requests.
  SORT_OPTION(6) {
    @Override
    Optional<Answer> prescribed(Step step) {
      return step instanceof UnaryCall(RangeRequest range, _)
              && !range.getKey().isEmpty()
              && (range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                  || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED)
          ? Optional.of(Answer.of(EtcdError.INVALID_SORT_OPTION))
          : Optional.empty();
    }
  },

  /// etcd cuts a range with a limit and a sort target, but no sort order, before it sorts it. Sampo
  /// must return what etcd returns for the order ASCEND.
  LIMIT_BEFORE_SORT {
    @Override
    Step forEtcd(Step step) {
      return switch (step) {
        case UnaryCall(RangeRequest range, var user) ->
            new UnaryCall(SortOrders.explicit(range), user);
        case UnaryCall(TxnRequest txn, var user) -> new UnaryCall(SortOrders.explicit(txn), user);
        default -> step;
      };
    }
  },

  /// A transaction in which both a put and a range fail: 3.4 checks all puts before all ranges
  /// (`checkRequests` in `apply.go`), later versions check the operations in order (`checkTxn` in
  /// `txn/txn.go`). Nothing is written in either case, and both errors are correct.
  ORDER_OF_FAILURES(5) {
    private static final Set<Answer> OF_PUTS =
        Set.of(Answer.of(EtcdError.KEY_NOT_FOUND), Answer.of(EtcdError.LEASE_NOT_FOUND));
    private static final Set<Answer> OF_RANGES =
        Set.of(Answer.of(EtcdError.COMPACTED), Answer.of(EtcdError.FUTURE_REVISION));

    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof UnaryCall(TxnRequest txn, _)
          && OF_PUTS.contains(etcd)
          && OF_RANGES.contains(sampo)
          && rangeBeforePut(txn);
    }
  },

  /// A watcher with a negative start revision is refused since 3.4.38 and 3.6.6. Before, it started
  /// at the current revision.
  NEGATIVE_START(7) {
    @Override
    Optional<Answer> prescribed(Step step) {
      return step instanceof WatchStep.Create(_, var watcher) && watcher.getStartRevision() < 0
          ? Optional.of(
              Answer.of(
                  WatchResponse.newBuilder()
                      .setWatchId(-1)
                      .setCreated(true)
                      .setCanceled(true)
                      .setCancelReason(EtcdError.COMPACTED.text())
                      .build()))
          : Optional.empty();
    }
  },

  /// Progress requests on a stream without watchers, or with a watcher that starts at a future
  /// revision, are not answered since 3.4.31 and 3.6.2.
  UNANSWERED_PROGRESS(7) {
    @Override
    Optional<Answer> prescribed(Step step) {
      return step instanceof WatchStep.UnansweredProgress
          ? Optional.of(Answer.Done.DONE)
          : Optional.empty();
    }
  },

  /// Since 3.6.2 etcd answers no progress request on a stream where a compaction has ended a
  /// watcher, until the client cancels that watcher too (`progressIfSync` in `watchable_store.go`).
  PROGRESS_AFTER_COMPACTION {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof WatchStep.Progress
          && etcd == Answer.TimedOut.TIMED_OUT
          && sampo instanceof Answer.Response;
    }
  },

  /// etcd supports downgrades since 3.5.
  DOWNGRADE(5) {
    @Override
    Optional<Answer> prescribed(Step step) {
      return step instanceof DowngradeCall downgrading
          ? Optional.of(downgrading.answer())
          : Optional.empty();
    }
  },

  /// Alarm responses have a header since 3.5.
  ALARM_HEADER(5) {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return etcd instanceof Answer.Response(AlarmResponse one)
          && sampo instanceof Answer.Response(AlarmResponse other)
          && !one.hasHeader()
          && one.equals(other.toBuilder().clearHeader().build());
    }
  },

  /// etcd returns the auth status since 3.5, and needs no permission for it since 3.7.
  AUTH_STATUS(7) {
    @Override
    Optional<Answer> prescribed(Step step) {
      return step instanceof AuthStatusCheck(var enabled)
          ? Optional.of(AuthStatusCheck.answer(enabled))
          : Optional.empty();
    }
  },

  /// Calls that need a user, or root, since 3.4.42 and 3.6.9, and needed no permission before.
  PERMISSION_REQUIRED(7) {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return DENIALS.contains(sampo)
          && step instanceof UnaryCall(Message message, _)
          && switch (message) {
            case AlarmRequest _,
                StatusRequest _,
                MemberListRequest _,
                MoveLeaderRequest _,
                CompactionRequest _,
                LeaseTimeToLiveRequest _,
                LeaseLeasesRequest _ ->
                true;
            default -> false;
          };
    }
  },

  /// 3.4 does not return the hash at exactly the compacted revision, later versions do.
  HASH_AT_COMPACTION(5) {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof UnaryCall(HashKVRequest request, _)
          && request.getRevision() > 0
          && Answer.of(EtcdError.COMPACTED).equals(etcd)
          && sampo instanceof Answer.Response(HashKVResponse hash)
          && hash.getCompactRevision() == request.getRevision();
    }
  },

  /// etcd computes a hash during each compaction, of the revisions since the one before, and
  /// returns the last ten. Sampo returns such a hash if it was asked for before the compaction, and
  /// else that of the revisions that the compaction has left. If it was asked for before two
  /// compactions, it begins earlier than etcd's.
  HASH_DURING_COMPACTION {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof UnaryCall(HashKVRequest request, _)
          && request.getRevision() > 0
          && etcd instanceof Answer.Response(HashKVResponse hash)
          && hash.getCompactRevision() < request.getRevision()
          && (Answer.of(EtcdError.COMPACTED).equals(sampo)
              || (sampo instanceof Answer.Response(HashKVResponse ours)
                  && (ours.getCompactRevision() == request.getRevision()
                      || ours.getCompactRevision() < hash.getCompactRevision())));
    }
  },

  /// etcd finds the hashes that it has kept from compactions by their revision, and takes 0, which
  /// asks for the current revision, for one of them.
  HASH_OF_COMPACTION_AT_0 {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof UnaryCall(HashKVRequest request, _)
          && request.getRevision() == 0
          && etcd instanceof Answer.Response(HashKVResponse hash)
          && hash.getCompactRevision() < 0
          && sampo instanceof Answer.Response(HashKVResponse ours)
          && ours.getCompactRevision() >= 0;
    }
  },

  /// A failed put of a transaction: 3.4 looks for the key before it looks for the lease.
  LEASE_BEFORE_KEY(5) {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof UnaryCall(TxnRequest _, _)
          && Answer.of(EtcdError.KEY_NOT_FOUND).equals(etcd)
          && Answer.of(EtcdError.LEASE_NOT_FOUND).equals(sampo);
    }
  },

  /// Maintenance calls that auth refuses return etcd's codes and texts since 3.5.
  REFUSED_MAINTENANCE(5) {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof UnaryCall(Message message, _)
          && (message instanceof HashRequest
              || message instanceof HashKVRequest
              || message instanceof DefragmentRequest)
          && etcd instanceof Answer.Refusal(Code code, String text)
          && code == Code.UNKNOWN
          && DENIALS.contains(sampo)
          && sampo instanceof Answer.Refusal(_, String ours)
          && text.replaceFirst("^auth: ", "etcdserver: ").equals(ours);
    }
  },

  /// Versions after 3.4 always show full permissions for the role root. 3.4 shows the permissions
  /// that were granted to it.
  ROLE_OF_ROOT(5) {
    private static final Permission EVERYTHING =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setRangeEnd(Ranges.ZERO)
            .build();

    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof UnaryCall(AuthRoleGetRequest request, _)
          && request.getRole().equals("root")
          && etcd instanceof Answer.Response(AuthRoleGetResponse one)
          && sampo instanceof Answer.Response(AuthRoleGetResponse other)
          && other.getPermList().equals(List.of(EVERYTHING))
          && one.getHeader().equals(other.getHeader());
    }
  },

  /// Leases are listed by their remaining time. The order of leases that were granted or renewed at
  /// nearly the same time for the same duration is up to each server.
  ORDER_OF_LEASES {
    @Override
    boolean isNondeterministic() {
      return true;
    }

    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return etcd instanceof Answer.Response(LeaseLeasesResponse one)
          && sampo instanceof Answer.Response(LeaseLeasesResponse other)
          && one.getHeader().equals(other.getHeader())
          && one.getLeasesCount() == other.getLeasesCount()
          && Set.copyOf(one.getLeasesList()).equals(Set.copyOf(other.getLeasesList()));
    }
  },

  /// An etcd without the fix of GHSA-xg4h-6gfc-h4m8 lets a user with permission for one key watch
  /// all keys from this key on.
  WATCH_BEYOND_PERMISSION(7) {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof WatchOnce(var watcher, _)
          && watcher.getRangeEnd().equals(Ranges.ZERO)
          && etcd instanceof Answer.Response(WatchResponse one)
          && !one.getCanceled()
          && sampo instanceof Answer.Response(WatchResponse other)
          && other.getCancelReason().endsWith(EtcdError.PERMISSION_DENIED.text());
    }
  },

  /// A transaction without operations needs no permission, so etcd accepts it without a user. Sampo
  /// refuses it, because the response would reveal the revision of the store.
  EMPTY_TXN {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof UnaryCall(TxnRequest txn, String user)
          && user.isEmpty()
          && txn.equals(TxnRequest.getDefaultInstance())
          && etcd instanceof Answer.Response
          && Answer.of(EtcdError.USER_EMPTY).equals(sampo);
    }
  },

  /// etcd does not check the new URLs of a member, and ends if one is malformed.
  MALFORMED_URL_OF_A_MEMBER {
    @Override
    Optional<Answer> prescribed(Step step) {
      return step instanceof MemberStep.Change(MemberUpdateRequest update)
              && update.getPeerURLsList().stream().anyMatch(Difference::isMalformed)
          ? Optional.of(Answer.of(EtcdError.MEMBER_BAD_URLS))
          : Optional.empty();
    }
  },

  /// etcd adds no member while one of the voters does not run, not even a learner. Sampo does if a
  /// quorum runs, because no new member votes before it has the log.
  ADDITION_WHILE_A_VOTER_IS_DOWN {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof MemberStep.AddForAMoment
          && Answer.of(EtcdError.UNHEALTHY).equals(etcd);
    }
  },

  /// The id of a member in etcd is a hash of its URLs and the second of its addition. So a second
  /// addition at once fails with the id, and else with the URL.
  SAME_URL_WITHIN_A_SECOND {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof MemberStep.Change(MemberAddRequest _)
          && Answer.of(EtcdError.MEMBER_EXISTS).equals(etcd)
          && Answer.of(EtcdError.PEER_URL_EXISTS).equals(sampo);
    }
  },

  /// etcd accepts the URL of a new member without a host, at which no other member can reach it.
  URL_WITHOUT_HOST {
    @Override
    boolean explains(Step step, Answer etcd, Answer sampo) {
      return step instanceof MemberStep.AddForAMoment(var request)
          && request.getPeerURLsList().contains("http://:1")
          && etcd instanceof Answer.Response
          && Answer.of(EtcdError.MEMBER_BAD_URLS).equals(sampo);
    }
  },

  /// A grant without a permission, or with a range that contains no key: 3.4 crashes or stores it,
  /// later versions refuse it (`ErrPermissionNotGiven`, `isValidPermissionRange` in
  /// `auth/store.go`).
  EMPTY_PERMISSION(5) {
    @Override
    Optional<Answer> prescribed(Step step) {
      return step instanceof UnaryCall(AuthRoleGrantPermissionRequest grant, _)
          ? refusal(grant)
          : Optional.empty();
    }

    private static Optional<Answer> refusal(AuthRoleGrantPermissionRequest grant) {
      if (!grant.hasPerm()) {
        return Optional.of(Answer.of(EtcdError.PERMISSION_NOT_GIVEN));
      }
      ByteString key = grant.getPerm().getKey();
      ByteString end = grant.getPerm().getRangeEnd();
      boolean holdsNothing =
          key.isEmpty()
              || (!end.isEmpty()
                  && !end.equals(Ranges.ZERO)
                  && ByteString.unsignedLexicographicalComparator().compare(key, end) >= 0);
      return holdsNothing
          ? Optional.of(Answer.of(EtcdError.INVALID_AUTH_MANAGEMENT))
          : Optional.empty();
    }
  };

  /// The errors for a missing permission.
  private static final Set<Answer> DENIALS =
      Set.of(
          Answer.of(EtcdError.PERMISSION_DENIED),
          Answer.of(EtcdError.USER_EMPTY),
          Answer.of(EtcdError.INVALID_AUTH_TOKEN),
          Answer.of(EtcdError.AUTH_OLD_REVISION));

  private final int until;

  Difference() {
    this(Integer.MAX_VALUE);
  }

  /// @param until the first minor version of etcd 3 that answers as Sampo does
  Difference(int until) {
    this.until = until;
  }

  /// Whether a minor version of etcd 3 differs in this way.
  boolean isIn(int minor) {
    return minor < until;
  }

  /// The answer that Sampo must give to a step that this etcd cannot perform.
  Optional<Answer> prescribed(Step step) {
    return Optional.empty();
  }

  /// The step to which etcd gives the response that Sampo must give to `step`.
  Step forEtcd(Step step) {
    return step;
  }

  /// Whether two systems of the same etcd can differ in this way too.
  boolean isNondeterministic() {
    return false;
  }

  /// Whether this difference explains two answers that are not equal.
  boolean explains(Step step, Answer etcd, Answer sampo) {
    return false;
  }

  private static boolean isMalformed(String url) {
    return !url.matches("http://[^/:]+:\\d+");
  }

  /// Whether a range that can fail precedes a put that can fail.
  private static boolean rangeBeforePut(TxnRequest txn) {
    return Stream.of(txn.getSuccessList(), txn.getFailureList())
        .map(branch -> branch.stream().flatMap(Difference::leaves).toList())
        .anyMatch(leaves ->
            leaves.stream()
                .dropWhile(op -> op.getRequestRange().getRevision() == 0)
                .map(RequestOp::getRequestPut)
                .anyMatch(
                    put -> put.getLease() != 0 || put.getIgnoreValue() || put.getIgnoreLease()));
  }

  private static Stream<RequestOp> leaves(RequestOp op) {
    TxnRequest nested = op.getRequestTxn();
    return op.hasRequestTxn()
        ? Stream.of(nested.getSuccessList(), nested.getFailureList())
            .flatMap(List::stream)
            .flatMap(Difference::leaves)
        : Stream.of(op);
  }
}
