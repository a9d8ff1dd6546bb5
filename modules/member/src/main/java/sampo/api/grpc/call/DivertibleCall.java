package sampo.api.grpc.call;

import io.grpc.Metadata;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;
import sampo.api.Rpc;

/// A call as [Diversion] sees it. Called on the event loop of its connection.
interface DivertibleCall extends ArrivingCall {

  Rpc<?, ?> rpc();

  Metadata headers();

  /// Null within this process.
  @Nullable GrpcConnection connection();

  /// Null within this process.
  @Nullable Http2Stream stream();

  /// For an endless call, [sampo.service.request.RequestListener#gainsFromReopening].
  boolean gainsFromReopening();
}
