package sampo.wire;

import static sampo.wire.Encoding.readMemberId;

import actors.exchange.ReportProtocol.ReportAnswer;
import actors.exchange.ReportProtocol.ReportQuestion;
import actors.exchange.ReportProtocol.Rpc;
import java.util.List;

/// The codecs of the messages of `actors.exchange.ReportProtocol`: sender, id, then the name or the
/// report.
final class ReportCodecs {

  static final List<Codec<? extends Rpc>> ALL =
      List.of(
          Codec.rpc(
              "RQ1",
              ReportQuestion.class,
              ReportQuestion::from,
              ReportQuestion::askId,
              (out, question) -> out.writeStringNoTag(question.subject()),
              in ->
                  new ReportQuestion(
                      readMemberId(in), in.readUInt64(), in.readStringRequireUtf8())),
          Codec.rpc(
              "RA1",
              ReportAnswer.class,
              ReportAnswer::from,
              ReportAnswer::askId,
              (out, answer) -> out.writeBytesNoTag(answer.report()),
              in -> new ReportAnswer(readMemberId(in), in.readUInt64(), in.readBytes())));

  private ReportCodecs() {}
}
