/// The application of [process.availability.AvailabilityTest]. It uses no other class of the tests,
/// and only classes that Sampo 0.6.0 had.
package process.availability.app;
