package sampo.api.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import org.junit.jupiter.api.Test;

/// Objects as Kubernetes writes them: `runtime.Unknown` behind four bytes of magic.
final class KubernetesObjectTest {

  @Test
  void anObjectIsShownWithItsTypeItsMetadataAndAllOtherFields() {
    var label = message().addField(1, text("app")).addField(2, text("cart")).build();
    var created = message().addField(1, number(1_700_000_000)).build();
    var meta =
        message()
            .addField(1, text("cart-7"))
            .addField(3, text("shop"))
            .addField(8, field(created.toByteString()))
            .addField(11, field(label.toByteString()))
            .build();
    var spec = message().addField(1, number(Long.MAX_VALUE)).addField(2, number(3)).build();
    var pod =
        message()
            .addField(1, field(meta.toByteString()))
            .addField(2, field(spec.toByteString()))
            .build();
    assertThat(KubernetesObject.read(stored("v1", "Pod", pod)))
        .hasToString(
            "{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"cart-7\","
                + "\"namespace\":\"shop\",\"uid\":\"\",\"creationTimestamp\":"
                + "\"2023-11-14T22:13:20Z\",\"labels\":{\"app\":\"cart\"},\"annotations\":{}},"
                + "\"2 (spec or data)\":{\"1\":\"9223372036854775807\",\"2\":3}}");
  }

  @Test
  void otherValuesAreNoObjects() {
    assertThat(KubernetesObject.read(ByteString.copyFromUtf8("{}")).isJsonNull()).isTrue();
    assertThat(KubernetesObject.read(ByteString.copyFromUtf8("k8s\0broken")).isJsonNull()).isTrue();
  }

  private static ByteString stored(String version, String kind, UnknownFieldSet object) {
    var type = message().addField(1, text(version)).addField(2, text(kind)).build();
    var unknown =
        message()
            .addField(1, field(type.toByteString()))
            .addField(2, field(object.toByteString()))
            .build();
    return ByteString.copyFromUtf8("k8s\0").concat(unknown.toByteString());
  }

  private static UnknownFieldSet.Builder message() {
    return UnknownFieldSet.newBuilder();
  }

  private static UnknownFieldSet.Field text(String text) {
    return field(ByteString.copyFromUtf8(text));
  }

  private static UnknownFieldSet.Field field(ByteString bytes) {
    return UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes).build();
  }

  private static UnknownFieldSet.Field number(long value) {
    return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
  }
}
