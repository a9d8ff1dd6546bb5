package sampo.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Random;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.auth.AuthState;

/// Random proposals with all requests and fields of `proposal.proto`, so that requests that are
/// added later are covered too. Most values are extreme or occur often.
final class RandomProposals {

  private static final int MAX_DEPTH = 7;
  private static final long[] NUMBERS = {
    0, 1, 2, 3, 7, 100, -1, -2, Integer.MAX_VALUE, Integer.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE
  };
  private static final List<String> TEXTS =
      List.of("", "root", "b", "\0", "YWJj", "not base64!", "\uD83D\uDE00");

  private static final String ROOT = AuthState.ROOT;

  /// The proposals that turn auth on.
  static final List<Proposal> AUTH =
      List.of(
          Proposal.newBuilder().setUserAdd(AuthUserAddRequest.newBuilder().setName(ROOT)).build(),
          Proposal.newBuilder()
              .setUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT))
              .build(),
          Proposal.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()).build());

  private final Random random;

  RandomProposals(Random random) {
    this.random = random;
  }

  /// A proposal of a member itself, which needs no permission, or of a user.
  Proposal next() {
    var requests = Proposal.getDescriptor().getOneofs().getFirst().getFields();
    var request = requests.get(random.nextInt(requests.size()));
    var proposal = Proposal.newBuilder().setId(random.nextLong());
    if (random.nextInt(4) == 0) {
      proposal.setUser(text()).setAuthRevision(number());
    }
    var message = proposal.newBuilderForField(request);
    fill(message, 1);
    return proposal.setField(request, message.build()).build();
  }

  private void fill(Message.Builder message, int depth) {
    for (var field : message.getDescriptorForType().getFields()) {
      boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
      if (random.nextInt(isMessage ? 3 : 2) == 0 || (isMessage && depth == MAX_DEPTH)) {
        continue;
      }
      if (field.isRepeated()) {
        for (int i = random.nextInt(4); i > 0; i--) {
          message.addRepeatedField(field, value(message, field, depth));
        }
      } else {
        message.setField(field, value(message, field, depth));
      }
    }
  }

  private Object value(Message.Builder message, FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case BOOLEAN -> random.nextBoolean();
      case INT -> (int) number();
      case LONG -> number();
      case FLOAT -> (float) number();
      case DOUBLE -> (double) number();
      case STRING -> text();
      case BYTE_STRING -> ByteString.copyFromUtf8(text());
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(7) - 1);
      case MESSAGE -> {
        var nested = message.newBuilderForField(field);
        fill(nested, depth + 1);
        yield nested.build();
      }
    };
  }

  private long number() {
    return NUMBERS[random.nextInt(NUMBERS.length)];
  }

  private String text() {
    return random.nextBoolean() ? "a" : TEXTS.get(random.nextInt(TEXTS.size()));
  }
}
