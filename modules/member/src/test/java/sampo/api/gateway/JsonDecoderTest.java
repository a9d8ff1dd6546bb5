package sampo.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.api.Rpc;
import sampo.api.Rpcs;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;

final class JsonDecoderTest {

  private static final int MESSAGES = 200;

  static Stream<Message> requests() {
    return Rpcs.all().stream()
        .filter(rpc -> !rpc.paths().isEmpty())
        .<Message>map(Rpc::emptyRequest)
        .distinct();
  }

  /// protobuf's own printer knows each rule of the format.
  @ParameterizedTest
  @MethodSource("requests")
  void readsWhatProtobufPrints(Message empty) throws Exception {
    var random = new Random(7);
    for (int i = 0; i < MESSAGES; i++) {
      var message = random(empty, random, 3);
      for (var printer :
          new JsonFormat.Printer[] {
            JsonFormat.printer(),
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace(),
            JsonFormat.printer().alwaysPrintFieldsWithNoPresence().printingEnumsAsInts()
          }) {
        assertThat(read(printer.print(message), empty)).isEqualTo(message);
      }
    }
  }

  private static Message random(Message empty, Random random, int depth) {
    var message = empty.newBuilderForType();
    for (var field : empty.getDescriptorForType().getFields()) {
      var choice = field.getContainingOneof();
      if (random.nextInt(3) == 0 || (choice != null && message.hasOneof(choice))) {
        continue;
      }
      if (field.isRepeated()) {
        for (int i = random.nextInt(3); i > 0 && depth > 0; i--) {
          message.addRepeatedField(field, value(field, message, random, depth));
        }
      } else if (depth > 0) {
        message.setField(field, value(field, message, random, depth));
      }
    }
    return message.build();
  }

  private static Object value(
      FieldDescriptor field, Message.Builder message, Random random, int depth) {
    return switch (field.getJavaType()) {
      case INT -> random.nextInt() >> random.nextInt(32);
      case LONG -> random.nextLong() >> random.nextInt(64);
      case BOOLEAN -> random.nextBoolean();
      case STRING -> "ä\"\\\n" + random.nextInt();
      case BYTE_STRING -> {
        var bytes = new byte[random.nextInt(9)];
        random.nextBytes(bytes);
        yield ByteString.copyFrom(bytes);
      }
      case ENUM -> {
        var values = field.getEnumType().getValues();
        yield values.get(random.nextInt(values.size()));
      }
      case MESSAGE ->
          random(message.newBuilderForField(field).getDefaultInstanceForType(), random, depth - 1);
      case FLOAT, DOUBLE -> throw new AssertionError(field + " has no rule yet");
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\0',
      value = {
        "{\"limit\":\"1e2\"}                     | 100",
        "{\"limit\":1.0e1}                       | 10",
        "{\"limit\":-0}                          | 0",
        "{\"limit\":0e999999999}                 | 0",
        "{\"limit\":\"-9223372036854775808\"}    | -9223372036854775808",
        "{\"limit\":null}                        | 0",
        "{\"unknown\":[[{\"a\":1e9999}]]}        | 0",
      })
  void integersHaveManyForms(String json, long limit) throws Exception {
    assertThat(((RangeRequest) read(json, RangeRequest.getDefaultInstance())).getLimit())
        .isEqualTo(limit);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\0',
      value = {
        "{\"limit\":9223372036854775808}   | out of range",
        "{\"limit\":1.5}                   | an integer is expected",
        "{\"limit\":1e999999999}           | no integer",
        "{\"limit\":1e-999999999}          | no integer",
        "{\"limit\":\"x\"}                 | an integer is expected",
        "{\"limit\":1,\"limit\":2}         | twice",
        "{\"limit\":{}}                    | $.limit",
        "{\"key\":\"!\"}                   | base64",
        "{\"key\":7}                       | a string is expected",
        "{\"serializable\":\"yes\"}        | true or false",
        "[]                                | invalid JSON",
        "{\"key\"                          | invalid JSON",
        "{key:1}                           | invalid JSON",
      })
  void malformedRequestsAreRefusedWithTheirPlace(String json, String reason) {
    assertThatThrownBy(() -> read(json, RangeRequest.getDefaultInstance()))
        .isInstanceOf(InvalidProtocolBufferException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void longNumbersAndListsAreRefused() {
    var number = "{\"limit\":\"" + "1".repeat(400_000) + "\"}";
    assertThatThrownBy(() -> read(number, RangeRequest.getDefaultInstance()))
        .hasMessageContaining("64 characters");
    var list = "{\"compare\":[{}" + ",{}".repeat(100_000) + "]}";
    assertThatThrownBy(() -> read(list, TxnRequest.getDefaultInstance()))
        .hasMessageContaining("100000 elements");
  }

  /// The text of the error is not as long as the request.
  @Test
  void errorsAreShort() {
    var json = "{\"" + "x".repeat(1_000_000) + "\":nothing}";
    assertThatThrownBy(() -> read(json, RangeRequest.getDefaultInstance()))
        .satisfies(error -> assertThat(error.getMessage()).hasSizeLessThan(300));
  }

  /// Both the text and the message may be nested without limit.
  @Test
  void deeplyNestedRequestsAreRefused() {
    var txn = "{\"success\":[{\"request_txn\":".repeat(5_000);
    assertThatThrownBy(() -> read(txn, TxnRequest.getDefaultInstance()))
        .isInstanceOf(InvalidProtocolBufferException.class);
    var unknown = "{\"x\":" + "[".repeat(1_000_000);
    assertThatThrownBy(() -> read(unknown, TxnRequest.getDefaultInstance()))
        .isInstanceOf(InvalidProtocolBufferException.class);
  }

  @Test
  void aChoiceIsMadeOnce() {
    var both = "{\"version\":1,\"lease\":2}";
    assertThatThrownBy(() -> read(both, Compare.getDefaultInstance()))
        .hasMessageContaining("twice");
  }

  private static Message read(String json, Message empty) throws InvalidProtocolBufferException {
    return Json.read(json.getBytes(StandardCharsets.UTF_8), empty);
  }
}
