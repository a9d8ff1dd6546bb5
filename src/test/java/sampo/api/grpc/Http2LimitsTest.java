package sampo.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.util.AsciiString;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.memory.ClientMemory;
import sampo.memory.RequestMemory;

/// Limits on HTTP/2 connections, as in etcd.
final class Http2LimitsTest {

  private static final int HEADERS = 1;
  private static final int GO_AWAY = 7;
  private static final int ENHANCE_YOUR_CALM = 11;

  private final ClientPort port = new ClientPort();

  @AfterEach
  void close() {
    port.close();
  }

  /// A server without these limits would spend all its time on one such client.
  @ParameterizedTest
  @EnumSource
  void floodsEndTheirConnection(Flood flood) throws Exception {
    var end = flood.run(port.port());
    assertThat(end.error()).as("%s", end).isEqualTo(RawHttp2.ENHANCE_YOUR_CALM);
    assertThat(maintenance().status(StatusRequest.getDefaultInstance()).getVersion()).isNotEmpty();
  }

  /// The server resets the call of this flood again and again, so its GOAWAY often waits in the
  /// socket when gRPC closes the connection a second time.
  @Test
  void theReasonOfACloseReachesAClientThatReadsSlowly() throws Exception {
    for (int i = 0; i < 8; i++) {
      assertThat(Flood.TINY_DATA.run(port.port()).error()).isEqualTo(ENHANCE_YOUR_CALM);
    }
  }

  /// One header of 4,000 bytes, which the client then repeats 60,000 times with a byte each.
  @Test
  void headersThatMultiplyAreRefused() throws Exception {
    var block = Unpooled.buffer();
    block.writeBytes(RawHttp2.call("etcdserverpb.Maintenance/Status"));
    block.writeBytes(HexFormat.of().parseHex("40" + "0161" + "7fa11e")).writeZero(4000);
    for (int i = 0; i < 60_000; i++) {
      block.writeByte(0xbe);
    }
    try (var connection = new RawHttp2(port.port())) {
      int stream = 1;
      connection.send(RawHttp2.HEADERS, 0, stream, ByteBufUtil.getBytes(block.readSlice(16_000)));
      while (block.isReadable()) {
        var part = ByteBufUtil.getBytes(block.readSlice(Math.min(16_000, block.readableBytes())));
        int flags = block.isReadable() ? 0 : RawHttp2.END_HEADERS;
        connection.send(RawHttp2.CONTINUATION, flags, stream, part);
      }
      connection.flush();
      assertThat(connection.awaitEnd().error()).isNotZero();
    }
    assertThat(maintenance().status(StatusRequest.getDefaultInstance()).getVersion()).isNotEmpty();
  }

  /// Eight megabytes of zeros are eight kilobytes when compressed.
  @Test
  void compressedRequestsAreRefused() {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
    put.setValue(ByteString.copyFrom(new byte[1 << 20]));
    assertThatThrownBy(
            () -> KVGrpc.newBlockingStub(port.channel()).withCompression("gzip").put(put.build()))
        .hasMessageStartingWith("UNIMPLEMENTED")
        .hasMessageContaining("gzip");
  }

  private MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(port.channel());
  }

  /// A client may ping at most every five seconds, and only while it has a call
  /// (https://github.com/grpc/proposal/blob/master/A8-client-side-keepalive.md).
  @Test
  void tooManyPingsCloseTheConnection() throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
      socket.setSoTimeout((int) Member.TIMEOUT.toMillis());
      var out = socket.getOutputStream();
      out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      out.write(HexFormat.of().parseHex("000000040000000000"));
      for (int i = 0; i < 5; i++) {
        out.write(HexFormat.of().parseHex("000008060000000000" + "000000000000000" + i));
      }
      out.flush();
      var payload = RawHttp2.skipTo(GO_AWAY, new DataInputStream(socket.getInputStream()));
      assertThat(ByteBuffer.wrap(payload).getInt(4)).isEqualTo(ENHANCE_YOUR_CALM);
      assertThat(new String(payload, 8, payload.length - 8, StandardCharsets.US_ASCII))
          .isEqualTo("too_many_pings");
    }
  }

  /// The version becomes the label of a metric. gRPC's client libraries send only ASCII, so the
  /// test writes the HTTP/2 frames itself.
  @ParameterizedTest
  @CsvSource({
    "etcdserverpb.Maintenance/Status,fffe,3",
    "etcdserverpb.Maintenance/Status,eda080,3",
    "etcdserverpb.Watch/Watch,ff,3",
    "etcdserverpb.Maintenance/Status,332e36c3a4,0",
  })
  void clientVersionsMustBeUtf8(String method, String version, String status) throws Exception {
    assertThat(statusOf(method, HexFormat.of().parseHex(version))).hasToString(status);
    String counted = port.scrape();
    assertThat(counted).doesNotContain("\uFFFD");
    assertThat(counted.contains("client_api_version=\"3.6ä\"")).isEqualTo(status.equals("0"));
  }

  /// Calls a method with an empty request.
  ///
  /// @return the trailer `grpc-status`
  private CharSequence statusOf(String method, byte[] version) throws Exception {
    var headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .path("/" + method)
            .authority("x")
            .add("te", "trailers")
            .add("content-type", "application/grpc")
            .add("client-api-version", new AsciiString(version));
    var block = Unpooled.buffer();
    new DefaultHttp2HeadersEncoder().encodeHeaders(1, headers, block);
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
      socket.setSoTimeout((int) Member.TIMEOUT.toMillis());
      var out = socket.getOutputStream();
      out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      out.write(HexFormat.of().parseHex("000000040000000000"));
      out.write(HexFormat.of().parseHex("%06x010400000001".formatted(block.readableBytes())));
      block.readBytes(out, block.readableBytes());
      out.write(HexFormat.of().parseHex("000005000100000001" + "0000000000"));
      out.flush();
      return grpcStatus(new DataInputStream(socket.getInputStream()));
    }
  }

  /// A refused call has one block of headers, which contains the status. Otherwise the status is in
  /// the second block.
  private static CharSequence grpcStatus(DataInputStream in) throws Exception {
    var decoder = new DefaultHttp2HeadersDecoder();
    while (true) {
      var answer = decoder.decodeHeaders(1, Unpooled.wrappedBuffer(RawHttp2.skipTo(HEADERS, in)));
      if (answer.contains("grpc-status")) {
        return answer.get("grpc-status");
      }
    }
  }

  @Test
  void largeMetadataAreServedWhileThereIsMemoryForThem() {
    var memory = new ClientMemory(() -> 4 << 20, 1 << 20, RequestMemory.defaults());
    var headers = new Metadata();
    headers.put(Metadata.Key.of("baggage", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(40_000));
    var request = StatusRequest.getDefaultInstance();
    try (var small = new ClientPort(memory)) {
      var usual = MaintenanceGrpc.newBlockingStub(small.channel());
      var large = usual.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
      assertThat(large.status(request).getVersion()).isNotEmpty();
      var watches = new ArrayList<ClientCall<?, ?>>();
      for (int i = 0; i < 30; i++) {
        var watch = large.getChannel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        watch.start(new ClientCall.Listener<>() {}, new Metadata());
        watches.add(watch);
      }
      assertThatThrownBy(() -> large.status(request)).hasMessageStartingWith("UNAVAILABLE");
      assertThat(usual.status(request).getVersion()).isNotEmpty();
      watches.forEach(watch -> watch.cancel("done", null));
      Awaitility.await().until(() -> memory.held() <= ClientMemory.CONNECTION_BYTES);
    }
  }

  @Test
  void hugeHeadersAreRefusedAndOthersServed() {
    var key = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    var headers = new Metadata();
    headers.put(key, "x".repeat(1 << 20));
    var withHugeHeader =
        MaintenanceGrpc.newBlockingStub(port.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    assertThatThrownBy(() -> withHugeHeader.status(StatusRequest.getDefaultInstance())).isNotNull();
    assertThat(
            MaintenanceGrpc.newBlockingStub(port.channel())
                .status(StatusRequest.getDefaultInstance())
                .getVersion())
        .isNotEmpty();
  }
}
