/// Tests of the client, with members in the JVM and with processes.
@org.jspecify.annotations.NullMarked
package sampo.client;
