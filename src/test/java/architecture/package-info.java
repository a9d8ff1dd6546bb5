/// Rules for the code as a whole: the imports between packages, the sources of time, the public
/// classes, the uses of libraries' internals, the links of the manual, and the style of source
/// files.
///
/// The tests read the sources and the compiled classes, and start no member. They are in the gate,
/// except for the linters that need Go: `ops/test --stage lint,vet` runs all linters.
@org.jspecify.annotations.NullMarked
package architecture;
