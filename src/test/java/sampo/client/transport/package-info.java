/// Tests of the connections of the client.
@org.jspecify.annotations.NullMarked
package sampo.client.transport;
