/// Runs one application on Pekko with and without `sampo-cluster.conf`, through the same faults.
///
/// - [AvailabilityTest] compares the two.
/// - [Setup], [Series], [Step]: what runs, and what happens to it.
/// - [Trial]: one setup through one series, in network namespaces, with [Hosts] and [Callers].
/// - `process.availability.app`: the application.
package process.availability;
