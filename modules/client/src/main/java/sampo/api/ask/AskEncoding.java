package sampo.api.ask;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol.NotStarted;
import sampo.etcd.EtcdError;
import sampo.raft.WriteId;
import sampo.remoting.Capability;
import sampo.remoting.Receiver;
import sampo.util.Coded;

/// The binary format of each message of [AskProtocol].
///
/// An etcd error is encoded as its text. etcd's clients identify errors by this text, so it never
/// changes.
///
/// @param refs encodes and decodes references to actors
record AskEncoding(ActorRefResolver refs) {

  /// Years, and far from an overflow of nanoseconds.
  private static final long MAX_TIMEOUT_MILLIS = 100_000_000_000L;

  static String manifest(AskProtocol.Message message) {
    if (message instanceof AskProtocol.Ask ask) {
      return ask.receiver() != null ? "Q5" : manifest(ask.token(), ask.write());
    } else if (message instanceof AskProtocol.Announcement) {
      return "A1";
    } else if (message instanceof NotStarted waiting) {
      return waiting.report().isEmpty() ? "N1" : "N2";
    } else if (message instanceof AskProtocol.Done) {
      return "D1";
    } else if (message instanceof AskProtocol.Chunk) {
      return "C1";
    }
    return message instanceof AskProtocol.Refused ? "R1" : "X1";
  }

  private static String manifest(@Nullable String token, @Nullable WriteId write) {
    if (write != null) {
      return write.givenUp().isEmpty() ? "Q3" : "Q4";
    }
    return token == null ? "Q1" : "Q2";
  }

  void write(CodedOutputStream out, AskProtocol.Message message) throws IOException {
    if (message instanceof AskProtocol.Ask ask) {
      write(out, ask);
    } else if (message instanceof AskProtocol.Done done) {
      out.writeBytesNoTag(done.response());
    } else if (message instanceof AskProtocol.Chunk chunk) {
      out.writeFixed64NoTag(chunk.transfer());
      out.writeUInt32NoTag(chunk.size());
      out.writeBytesNoTag(chunk.bytes());
    } else if (message instanceof AskProtocol.Refused refused) {
      out.writeStringNoTag(refused.error().text());
    } else if (message instanceof AskProtocol.Failed failed) {
      out.writeStringNoTag(failed.reason());
    } else if (message instanceof AskProtocol.Announcement announcement) {
      out.writeFixed64NoTag(Capability.toBits(announcement.capabilities()));
    } else if (message instanceof NotStarted waiting) {
      out.writeUInt32NoTag(waiting.intent().code());
      out.writeFixed64NoTag(waiting.clusterId());
      out.writeStringNoTag(waiting.survivor());
      if (!waiting.report().isEmpty()) {
        out.writeStringNoTag(waiting.report());
      }
    }
  }

  /// The format Q5 is a receiver and the manifest of another format, followed by that format.
  private void write(CodedOutputStream out, AskProtocol.Ask ask) throws IOException {
    var write = ask.write();
    var token = ask.token();
    var receiver = ask.receiver();
    if (receiver != null) {
      // Rounded up, so that the member never gives up before its client.
      out.writeUInt64NoTag(Math.max(0, receiver.timeout().plusNanos(999_999).toMillis()));
      out.writeUInt32NoTag(receiver.chunkBytes());
      out.writeStringNoTag(manifest(token, write));
    }
    if (write != null) {
      out.writeFixed64NoTag(write.writer());
      out.writeUInt64NoTag(write.sequence());
      out.writeUInt64NoTag(write.lowestAwaited());
      writeGivenUp(out, write.givenUp());
      out.writeStringNoTag(token == null ? "" : token);
    } else if (token != null) {
      out.writeStringNoTag(token);
    }
    out.writeUInt32NoTag(ask.kind().code());
    out.writeStringNoTag(refs.toSerializationFormat(ask.replyTo()));
    out.writeBytesNoTag(ask.request());
  }

  /// Writes nothing for an empty list, as the format Q3 has none.
  private static void writeGivenUp(CodedOutputStream out, List<Long> numbers) throws IOException {
    if (!numbers.isEmpty()) {
      out.writeUInt32NoTag(numbers.size());
      for (long number : numbers) {
        out.writeUInt64NoTag(number);
      }
    }
  }

  /// @throws NotSerializableException if the manifest is unknown
  AskProtocol.Message read(String manifest, CodedInputStream in) throws IOException {
    return switch (manifest) {
      case "Q5" -> withReceiver(in);
      case "A1" -> new AskProtocol.Announcement(Capability.ofBits(in.readFixed64()));
      case "N1", "N2" ->
          new NotStarted(
              Coded.find(NotStarted.Intent.values(), in.readUInt32(), "intent"),
              in.readFixed64(),
              in.readStringRequireUtf8(),
              manifest.equals("N2") ? in.readStringRequireUtf8() : "");
      case "D1" -> new AskProtocol.Done(in.readBytes());
      case "C1" -> new AskProtocol.Chunk(in.readFixed64(), in.readUInt32(), in.readBytes());
      case "R1" -> refused(in.readStringRequireUtf8());
      case "X1" -> new AskProtocol.Failed(in.readStringRequireUtf8());
      default -> ask(manifest, in);
    };
  }

  private AskProtocol.Ask withReceiver(CodedInputStream in) throws IOException {
    long millis = in.readUInt64();
    var timeout = Duration.ofMillis(Math.max(0, Math.min(millis, MAX_TIMEOUT_MILLIS)));
    var receiver = new Receiver(timeout, in.readUInt32());
    var ask = ask(in.readStringRequireUtf8(), in);
    return new AskProtocol.Ask(
        ask.kind(), ask.request(), ask.replyTo(), ask.token(), ask.write(), receiver);
  }

  private AskProtocol.Ask ask(String manifest, CodedInputStream in) throws IOException {
    return switch (manifest) {
      case "Q1" -> ask(in, null, null);
      case "Q2" -> ask(in, in.readStringRequireUtf8(), null);
      case "Q3" -> write(in, false);
      case "Q4" -> write(in, true);
      default -> throw new NotSerializableException("unknown message manifest '" + manifest + "'");
    };
  }

  private AskProtocol.Ask write(CodedInputStream in, boolean hasGivenUp) throws IOException {
    long writer = in.readFixed64();
    long sequence = in.readUInt64();
    long lowestAwaited = in.readUInt64();
    var givenUp = new ArrayList<Long>();
    for (int left = hasGivenUp ? in.readUInt32() : 0; left > 0; left--) {
      givenUp.add(in.readUInt64());
    }
    var write = new WriteId(writer, sequence, lowestAwaited, givenUp);
    var token = in.readStringRequireUtf8();
    return ask(in, token.isEmpty() ? null : token, write);
  }

  private AskProtocol.Ask ask(CodedInputStream in, @Nullable String token, @Nullable WriteId write)
      throws IOException {
    var kind = AskProtocol.Kind.of(in.readUInt32());
    var replyTo = refs.<AskProtocol.Answer>resolveActorRef(in.readStringRequireUtf8());
    return new AskProtocol.Ask(kind, in.readBytes(), replyTo, token, write);
  }

  /// An error of a later release, which this one does not know, becomes a failure with its text.
  private static AskProtocol.Answer refused(String text) {
    return EtcdError.ofText(text)
        .<AskProtocol.Answer>map(AskProtocol.Refused::new)
        .orElseGet(() -> new AskProtocol.Failed(text));
  }
}
