/// Tests the linearizability check with histories that are known to be right or wrong.
@org.jspecify.annotations.NullMarked
package sampo.tools.verify;
