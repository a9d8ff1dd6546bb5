@org.jspecify.annotations.NullMarked
package sampo.tools.probe;
