package sampo.cli.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.cli.text.GoText;
import sampo.cli.text.RawText;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.mvccpb.KeyValue;

/// The output of a command: a response in each format that `--write-out` has.
///
/// JSON and the fields of the header come from the response. The rest is added by the command.
public final class Answer {

  private static final ByteString NEW_LINE = ByteString.copyFromUtf8("\n");

  private final List<ByteString> simple = new ArrayList<>();

  /// The same lines for `--hex`.
  private final List<ByteString> hex = new ArrayList<>();

  /// A line of the format `fields`, and the same for `--hex`.
  private record Field(String line, String inHex) {}

  private final List<Field> fields = new ArrayList<>();

  /// Null if it is the JSON of the response.
  private @Nullable String json;

  private @Nullable Table table;
  private @Nullable Message response;
  private boolean isText;

  private Answer(@Nullable String json) {
    this.json = json;
  }

  /// The answer for a response of etcd's API.
  public static Answer of(Message response) {
    var header = response.getDescriptorForType().findFieldByName("header");
    var answer = new Answer(null);
    answer.response = response;
    return answer.header(
        header == null
            ? ResponseHeader.getDefaultInstance()
            : (ResponseHeader) response.getField(header));
  }

  /// An answer about several members, which has no header of its own.
  public static Answer ofMembers(String json) {
    return new Answer(json);
  }

  /// An answer that is the same text in all formats.
  public static Answer ofText(String text) {
    var answer = new Answer(text).line(text);
    answer.isText = true;
    return answer;
  }

  /// Nothing, if the command has printed everything itself.
  public static Answer none() {
    var answer = new Answer("");
    answer.isText = true;
    return answer;
  }

  /// Replaces the JSON of the response.
  public Answer json(String text) {
    json = text;
    return this;
  }

  /// Adds a line of [RawText] to the simple format.
  public Answer line(String text) {
    return line(RawText.bytes(text));
  }

  /// Adds a line to the simple format. Keys and values are not always text.
  Answer line(ByteString bytes) {
    simple.add(bytes);
    hex.add(bytes);
    return this;
  }

  /// Adds a key and its value to the simple format.
  public Answer pair(KeyValue pair) {
    for (ByteString data : List.of(pair.getKey(), pair.getValue())) {
      simple.add(data);
      hex.add(SimpleOutput.inHex(data));
    }
    return this;
  }

  /// Adds the fields of a header.
  public Answer header(ResponseHeader header) {
    id("ClusterID", header.getClusterId());
    id("MemberID", header.getMemberId());
    if (header.getRevision() > 0) {
      field("Revision", header.getRevision());
    }
    return field("RaftTerm", Long.toUnsignedString(header.getRaftTerm()));
  }

  /// Adds a line to the fields.
  public Answer field(String name, Object value) {
    String line = '"' + name + "\" : " + value + '\n';
    fields.add(new Field(line, line));
    return this;
  }

  /// Adds the ID of a member or a cluster to the fields.
  public Answer id(String name, long id) {
    return number(name, Long.toUnsignedString(id), Long.toHexString(id));
  }

  /// Adds the ID of a lease to the fields.
  public Answer lease(String name, long id) {
    return number(name, Long.toString(id), GoText.hex(id));
  }

  private Answer number(String name, String decimal, String hexadecimal) {
    String start = '"' + name + "\" : ";
    fields.add(new Field(start + decimal + '\n', start + hexadecimal + '\n'));
    return this;
  }

  /// Adds the fields of a key.
  ///
  /// @param prefix of the names of the fields
  public Answer fields(String prefix, KeyValue pair) {
    return field(prefix + "Key", GoText.quoted(pair.getKey()))
        .field(prefix + "CreateRevision", pair.getCreateRevision())
        .field(prefix + "ModRevision", pair.getModRevision())
        .field(prefix + "Version", pair.getVersion())
        .field(prefix + "Value", GoText.quoted(pair.getValue()))
        .lease(prefix + "Lease", pair.getLease());
  }

  /// Ends a group of fields with an empty line.
  public Answer endOfFields() {
    fields.add(new Field("\n", "\n"));
    return this;
  }

  public Answer table(Table content) {
    table = content;
    return this;
  }

  /// The whole text in a format, with its last line break.
  ///
  /// @throws CommandFailed if this answer has no table
  ByteString in(OutputFormat format) {
    return switch (isText ? OutputFormat.simple : format) {
      case simple -> lines(simple);
      case json ->
          ByteString.copyFromUtf8(
              (json == null ? Json.of(Objects.requireNonNull(response)) : json) + "\n");
      case fields -> joined(Field::line);
      case table -> {
        if (table == null) {
          throw format.unsupported();
        }
        yield ByteString.copyFromUtf8(table.text());
      }
      case protobuf -> {
        if (response == null) {
          throw format.unsupported();
        }
        yield response.toByteString();
      }
    };
  }

  /// The simple format, with keys and values as hexadecimal numbers.
  ByteString inHex() {
    return lines(hex);
  }

  /// The fields, with IDs as hexadecimal numbers.
  ByteString fieldsInHex() {
    return isText ? lines(simple) : joined(Field::inHex);
  }

  private ByteString joined(Function<Field, String> line) {
    return ByteString.copyFromUtf8(fields.stream().map(line).collect(Collectors.joining()));
  }

  private static ByteString lines(List<ByteString> lines) {
    return lines.stream()
        .reduce(ByteString.EMPTY, (all, line) -> all.concat(line).concat(NEW_LINE));
  }
}
