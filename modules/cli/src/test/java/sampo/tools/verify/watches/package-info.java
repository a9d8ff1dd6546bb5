@org.jspecify.annotations.NullMarked
package sampo.tools.verify.watches;
