package release;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The command line of `ops/release`.
///
/// @param maySkip the value for the option of that name of `ops/test`
record Request(
    Version version,
    boolean skipsTests,
    boolean skipsBenchmarks,
    boolean continues,
    Optional<String> maySkip) {

  static final String USAGE =
      """
      Releases the current commit into target/release/VERSION. Uploads and pushes nothing.

        ops/release VERSION    such as 1.2.0; takes hours

        --continue        after a failure or an interruption with the same commit: keeps the
                          builds, and the benchmarks and stages of the tests that have passed
        --may-skip A,B    tests that this machine may skip; the tag names them
        --skip-benchmarks without ops/bench; the tag says so
        --skip-tests      without ops/bench and ops/test --release; the tag and a file say so

      It adds two commits to the branch: the release, with the tag vVERSION, and the next snapshot
      version. A failure leaves the branch as it was. See docs/internals/releasing.md.
      """;

  /// Empty for words that do not fit the [#USAGE].
  ///
  /// @throws Failure if the version has a wrong form
  static Optional<Request> parse(String... arguments) {
    var rest = new ArrayDeque<>(List.of(arguments));
    var others = new ArrayList<String>();
    boolean skipsTests = false;
    boolean skipsBenchmarks = false;
    boolean continues = false;
    Optional<String> maySkip = Optional.empty();
    while (!rest.isEmpty()) {
      String word = rest.remove();
      if (word.equals("--skip-tests")) {
        skipsTests = true;
      } else if (word.equals("--skip-benchmarks")) {
        skipsBenchmarks = true;
      } else if (word.equals("--continue")) {
        continues = true;
      } else if (word.startsWith("--may-skip=")) {
        List.of(word.split("=", 2)).reversed().forEach(rest::push);
      } else if (word.equals("--may-skip") && !rest.isEmpty() && rest.peek().matches("[^-].*")) {
        maySkip = Optional.of(rest.remove());
      } else {
        others.add(word);
      }
    }
    return others.size() != 1 || others.getFirst().startsWith("-")
        ? Optional.empty()
        : Optional.of(
            new Request(
                Version.parse(others.getFirst()), skipsTests, skipsBenchmarks, continues, maySkip));
  }
}
