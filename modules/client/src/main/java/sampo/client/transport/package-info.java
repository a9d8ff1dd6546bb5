/// How the client reaches one member, and the threads that it does so on. Not for applications.
///
/// | type | what it does |
/// |---|---|
/// | `ClientThreads`, `CallbackThreads` | the threads of the client, and of the callbacks |
/// | `ClientHost` | their source: `SystemThreads`, `OwnSystem` or, without Pekko, `OwnThreads` |
/// | `MemberConnection` | one member: whether it is reachable |
/// | `RemotingMember`, `GrpcMember`, `GrpcMethods`, `GrpcWatch` | the ways to a member |
/// | `MemberChannels`, `WatchChannel` | the connections to an endpoint, and their streams |
/// | `CallDeadline` | the timeouts of a request and of its attempts |
/// | `ChunkedResponse` | a response that is larger than a message of remoting |
/// | `PeerPortCheck`, `GrpcFailures` | why a member does not answer |
/// | `ClientLogin` | the auth token of the client |
/// | `SystemConfig` | the settings of its host |
/// | `ProtobufVersion` | whether the messages work with the protobuf of the application |
/// | `PeerSecret` | the secret of the members |
@NullMarked
package sampo.client.transport;

import org.jspecify.annotations.NullMarked;
