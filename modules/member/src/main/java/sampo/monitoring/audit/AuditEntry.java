package sampo.monitoring.audit;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.Omitted;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.MemberAddResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RangeStreamResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.v3electionpb.CampaignResponse;
import sampo.etcd.v3lockpb.LockResponse;
import sampo.monitoring.audit.AuditedRequest.Access;
import sampo.monitoring.audit.AuditedRequest.Branch;
import sampo.util.text.Characters;

/// A request that is recorded when it has ended. It keeps neither the request nor the response,
/// whose values may be large. Used by one thread after the other.
///
/// A line has these fields, besides `time` and `member`:
///
/// - `user`, `client`: the authenticated user, if any, and the address of the client.
/// - `request`: the method of etcd's API. The web page and `undo` appear as `Range` and `Txn`.
/// - `target`, `detail`: the user, role, member, lease or alarm concerned. Ids are hexadecimal.
/// - `keys`: each as `read`, `put` or `delete` (`readBase64` and so on for binary keys), with `to`
///   for the end of a range, which is empty for an open one. A transaction lists its compares and
///   the branch that ran, or both branches if it has no response.
/// - `moreKeys`: the number of keys that are omitted after the first 100.
/// - `revision`, `count`: the revision of the response, and the number of keys read or changed.
/// - `result`: `OK`, or the error. A write that timed out or was canceled may still have been
///   applied.
public final class AuditEntry {

  /// The most keys in a line. Of others only the number is recorded.
  private static final int MAX_KEYS = 100;

  private final AuditLog log;
  private final String user;
  private final String client;
  private final String kind;
  private AuditedRequest request;
  private String target;
  private String detail;

  /// The branch of a transaction that ran. Without a response either may have, so both are listed.
  private @Nullable Branch ran;

  /// The revision of the store in the response; 0 if it has none.
  private long revision;

  /// The keys that the request has read, written and deleted; -1 if the response does not say.
  private long count = -1;

  AuditEntry(AuditLog log, String user, String client, String kind, AuditedRequest request) {
    this.log = log;
    this.user = user;
    this.client = client;
    this.kind = kind;
    this.request = request;
    this.target = request.target();
    this.detail = request.detail();
  }

  /// Notes the response, or one of the responses of a stream.
  public void responded(MessageLite response) {
    switch (response) {
      case PutResponse put -> counted(put.getHeader(), 1);
      case RangeResponse range -> counted(range.getHeader(), count(range));
      case RangeStreamResponse chunk ->
          counted(chunk.getRangeResponse().getHeader(), chunk.getRangeResponse().getKvsCount());
      case DeleteRangeResponse delete -> counted(delete.getHeader(), delete.getDeleted());
      case TxnResponse txn -> {
        ran = txn.getSucceeded() ? Branch.SUCCESS : Branch.FAILURE;
        counted(txn.getHeader(), count(txn));
      }
      case LeaseGrantResponse granted -> {
        target = Long.toHexString(granted.getID());
        detail = granted.getTTL() + " s";
        at(granted.getHeader());
      }
      case MemberAddResponse added -> {
        detail = Long.toHexString(added.getMember().getID());
        at(added.getHeader());
      }
      case LockResponse lock -> wrote(lock.getHeader(), lock.getKey());
      case CampaignResponse won -> wrote(won.getHeader(), won.getLeader().getKey());
      case Message other -> {
        var field = other.getDescriptorForType().findFieldByName("header");
        if (field != null && other.getField(field) instanceof ResponseHeader header) {
          at(header);
        }
      }
      default -> {}
    }
  }

  private void wrote(ResponseHeader header, ByteString key) {
    at(header);
    request = AuditedRequest.put(key);
  }

  private void counted(ResponseHeader header, long keys) {
    at(header);
    count = Math.max(count, 0) + keys;
  }

  private void at(ResponseHeader header) {
    revision = revision == 0 ? header.getRevision() : revision;
  }

  /// The keys that a range has returned, or else those that it has counted.
  private static long count(RangeResponse range) {
    return range.getKvsCount() > 0 ? Omitted.count(range.getKvsList()) : range.getCount();
  }

  private static long count(TxnResponse txn) {
    return txn.getResponsesList().stream().mapToLong(AuditEntry::count).sum();
  }

  private static long count(ResponseOp response) {
    return switch (response.getResponseCase()) {
      case RESPONSE_RANGE -> count(response.getResponseRange());
      case RESPONSE_PUT -> 1;
      case RESPONSE_DELETE_RANGE -> response.getResponseDeleteRange().getDeleted();
      case RESPONSE_TXN -> count(response.getResponseTxn());
      case RESPONSE_NOT_SET -> 0;
    };
  }

  /// Records the end of the request.
  ///
  /// @param response null if it has failed, and for a stream
  /// @param result `OK`, or why it has failed
  public void ended(@Nullable MessageLite response, String result) {
    if (response != null) {
      responded(response);
    }
    var line = new StringWriter(256);
    try (var json = new JsonWriter(line)) {
      write(result, json);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    log.add(escapeInvisible(line.toString()) + "\n");
  }

  private void write(String result, JsonWriter json) throws IOException {
    json.setSerializeNulls(false);
    json.beginObject();
    json.name("time").value(Instant.now().toString());
    json.name("member").value(log.member());
    json.name("user").value(user);
    json.name("client").value(client);
    json.name("request").value(kind);
    json.name("target").value(target.isEmpty() ? null : target);
    json.name("detail").value(detail.isEmpty() ? null : detail);
    if (!request.keys().isEmpty()) {
      writeKeys(json);
    }
    if (revision > 0) {
      json.name("revision").value(revision);
    }
    if (count >= 0) {
      json.name("count").value(count);
    }
    json.name("result").value(result);
    json.endObject();
  }

  private void writeKeys(JsonWriter json) throws IOException {
    int keys = 0;
    json.name("keys").beginArray();
    for (var key : request.keys()) {
      if (ran == null || key.branch() == Branch.ALWAYS || key.branch() == ran) {
        if (keys < MAX_KEYS) {
          write(key, json);
        }
        keys++;
      }
    }
    json.endArray();
    if (keys > MAX_KEYS) {
      json.name("moreKeys").value(keys - MAX_KEYS);
    }
  }

  private static void write(Access access, JsonWriter json) throws IOException {
    json.beginObject();
    switch (access.range()) {
      case KeyRange.OneKey(var key) -> write(access.verb(), key, json);
      case KeyRange.Span(var from, var to) -> {
        write(access.verb(), from, json);
        write("to", to == null ? ByteString.EMPTY : to, json);
      }
    }
    json.endObject();
  }

  /// A key as text, or in base64 with another name.
  private static void write(String name, ByteString key, JsonWriter json) throws IOException {
    if (key.isValidUtf8()) {
      json.name(name).value(key.toStringUtf8());
    } else {
      json.name(name + "Base64").value(Base64.getEncoder().encodeToString(key.toByteArray()));
    }
  }

  /// Escapes what JSON allows in a string, but a terminal would hide or obey. Compact JSON has such
  /// characters only inside strings, so this covers every field and changes no value.
  private static String escapeInvisible(String json) {
    var escaped = new StringBuilder(0);
    int copied = 0;
    for (int i = 0; i < json.length(); ) {
      int character = json.codePointAt(i);
      int next = i + Character.charCount(character);
      if (Characters.isInvisible(character)) {
        escaped.append(json, copied, i);
        for (char unit : Character.toChars(character)) {
          escaped.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
        copied = next;
      }
      i = next;
    }
    return copied == 0 ? json : escaped.append(json, copied, json.length()).toString();
  }
}
