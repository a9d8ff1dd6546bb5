/// Tests of the build itself, and the directories of its [Modules].
@org.jspecify.annotations.NullMarked
package build;
