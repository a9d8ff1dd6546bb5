/// A load generator for any etcd endpoint. It needs little CPU time, so that it can run on the same
/// machine as the members that it measures:
///
/// - Each client sends the next request on the event loop on which the response has arrived, so
///   that no other thread is woken.
/// - Requests are encoded by copying a template, and responses are not decoded.
///
/// Where a thing is found:
///
/// - [Generator], [Run]: run a workload under a load
/// - [Load]: the size, the duration and the target of a load
/// - [Work], [Workload], [KeepAlives]: the requests to send
/// - [KeySpace], [Template], [RawMarshaller]: their keys and encoding
/// - [Client], [LeaseHolder], [Pacer]: the clients
/// - [FanOut], [FanOutWatchers], [Watchers], [TimedWatchResponse]: the latency of events with many
///   watchers
/// - [Connections], [Tally], [Report]: connections and results
@NullMarked
package sampo.tools.bench;

import org.jspecify.annotations.NullMarked;
