@org.jspecify.annotations.NullMarked
package sampo.tools.client;
