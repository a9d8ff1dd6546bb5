/// The client of Sampo and etcd over gRPC, for an application on the module path: `requires
/// sampo.grpc` is all that it needs.
///
/// The classes are in `sampo.client`. That and gRPC are automatic modules, which cannot say what
/// they need, so this module says it for them.
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"})
module sampo.grpc {
  requires transitive sampo.client;
  requires transitive com.google.protobuf;
  requires transitive org.jspecify;
  requires transitive typesafe.config;
  requires com.google.common;
  requires com.google.gson;
  requires io.netty.codec.http2;
  requires io.netty.handler.proxy;
  requires java.logging;
  requires java.naming;
  requires jdk.unsupported;
  requires org.pcollections;
  requires org.slf4j;
}
