/// Runs `samples/cluster` as processes in network namespaces, for [process.ClusterSampleTest].
package process.shop;
