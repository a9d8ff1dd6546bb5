package sampo.wire;

import static sampo.wire.Encoding.readMemberId;
import static sampo.wire.Encoding.writeMemberId;

import actors.exchange.HashProtocol.HashAnswer;
import actors.exchange.HashProtocol.HashQuestion;
import actors.exchange.HashProtocol.Rpc;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.state.integrity.StoreReport;
import sampo.state.mvcc.KeyHash;

/// The codecs of the messages of `actors.exchange.HashProtocol`: sender, id, then the other fields.
/// Compact revisions are zigzag varints, because -1 is common and would need ten bytes otherwise.
final class HashExchangeCodecs {

  static final List<Codec<? extends Rpc>> ALL =
      List.of(
          new Codec<>(
              "HQ2", HashQuestion.class, HashExchangeCodecs::write, HashExchangeCodecs::question),
          new Codec<>(
              "HA3", HashAnswer.class, HashExchangeCodecs::write, HashExchangeCodecs::answer));

  private static final int WITHOUT_HASH = 0;
  private static final int WITH_HASH = 1;

  private HashExchangeCodecs() {}

  private static void write(CodedOutputStream out, HashQuestion m) throws IOException {
    writeMemberId(out, m.from());
    out.writeUInt64NoTag(m.askId());
    out.writeUInt64NoTag(m.appliedIndex());
    out.writeUInt64NoTag(m.revision());
    out.writeSInt64NoTag(m.compactRevision());
  }

  private static HashQuestion question(CodedInputStream in) throws IOException {
    return new HashQuestion(
        readMemberId(in), in.readUInt64(), in.readUInt64(), in.readUInt64(), in.readSInt64());
  }

  private static void write(CodedOutputStream out, HashAnswer m) throws IOException {
    writeMemberId(out, m.from());
    out.writeUInt64NoTag(m.askId());
    StoreReport report = m.report();
    out.writeUInt64NoTag(report.appliedIndex());
    out.writeUInt64NoTag(report.revision());
    out.writeSInt64NoTag(report.compactRevision());
    out.writeUInt64NoTag(report.lastRefused());
    KeyHash hash = report.hash();
    if (hash == null) {
      out.writeUInt32NoTag(WITHOUT_HASH);
    } else {
      out.writeUInt32NoTag(WITH_HASH);
      out.writeFixed32NoTag(hash.hash());
      out.writeSInt64NoTag(hash.compactRevision());
      out.writeUInt64NoTag(hash.revision());
    }
  }

  private static HashAnswer answer(CodedInputStream in) throws IOException {
    var from = readMemberId(in);
    long askId = in.readUInt64();
    return new HashAnswer(
        from,
        askId,
        new StoreReport(
            in.readUInt64(), in.readUInt64(), in.readSInt64(), in.readUInt64(), hash(in)));
  }

  private static @Nullable KeyHash hash(CodedInputStream in) throws IOException {
    int code = in.readUInt32();
    return switch (code) {
      case WITHOUT_HASH -> null;
      case WITH_HASH -> new KeyHash(in.readFixed32(), in.readSInt64(), in.readUInt64());
      default -> throw new InvalidProtocolBufferException("unknown hash " + code);
    };
  }
}
