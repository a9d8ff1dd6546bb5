package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.state.mvcc.index.KeyRevision;
import sampo.storage.Backend;
import sampo.storage.MemoryBackend;

/// The format of rows on disk, which later versions must still read.
class RowKeyTest {

  private static List<String> rows(Backend backend) {
    List<String> rows = new ArrayList<>();
    HexFormat hex = HexFormat.of();
    backend.scan(
        new byte[0], (key, value) -> rows.add(hex.formatHex(key) + " " + hex.formatHex(value)));
    return rows;
  }

  @Test
  void theFormatOfRowsDoesNotChange() {
    MemoryBackend backend = new MemoryBackend();
    Store store = Store.open(backend, Defaults.storeLimits(), _ -> true);
    Batch batch = store.begin();
    ByteString key = ByteString.copyFromUtf8("key");
    batch.put(
        PutRequest.newBuilder()
            .setKey(key)
            .setValue(ByteString.copyFromUtf8("value"))
            .setLease(0x1234)
            .build());
    batch.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
    batch.putRow("members", ByteString.copyFromUtf8("1"), ByteString.copyFromUtf8("one"));
    batch.commit(9, 4);
    String head =
        "01" + "0000000000000003" + "ffffffffffffffff" + "0000000000000009" + "0000000000000004";
    assertThat(rows(backend))
        .containsExactly(
            "6b00000000000000025f0000000000000000 "
                + "0a036b6579"
                + "1002"
                + "1802"
                + "2001"
                + "2a0576616c7565"
                + "30b424",
            "6b00000000000000035f000000000000000074 0a036b6579",
            "73 " + head,
            "7364 " + head,
            "746d656d6265727300" + "31 6f6e65");
  }

  @Test
  void rowsAreOrderedByRevision() {
    byte[] first = RowKey.of(new KeyRevision(255, 1, 1, 1, 0));
    byte[] second = RowKey.of(KeyRevision.tombstone(1, 256, 0));
    byte[] third = RowKey.of(new KeyRevision(0, 256, 1, 1, 0));
    assertThat(java.util.Arrays.compareUnsigned(first, second)).isNegative();
    assertThat(java.util.Arrays.compareUnsigned(second, third)).isNegative();
    assertThat(RowKey.isTombstone(second)).isTrue();
    assertThat(RowKey.isTombstone(third)).isFalse();
    assertThat(RowKey.main(third)).isEqualTo(256);
    assertThat(RowKey.sub(second)).isEqualTo(256);
  }

  @Test
  void idsAreBigEndian() {
    assertThat(RowKey.ofId(0x0102)).isEqualTo(ByteString.fromHex("0000000000000102"));
    assertThat(RowKey.ofId(3, -1)).isEqualTo(ByteString.fromHex("00000003ffffffffffffffff"));
  }
}
