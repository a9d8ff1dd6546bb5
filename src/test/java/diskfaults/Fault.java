package diskfaults;

/// The fault of one trial. Its text means the same in each run, although the numbers in the names
/// of files and the order of the calls of different threads vary.
///
/// @param act a system call that fails, or a [Damage.Act]
/// @param file a relative path with `N` for each number, or the name of a set of files
/// @param ordinal which of the calls or files with this act and this name, from 0
/// @param isForGood whether all later calls fail too
record Fault(String act, String file, int ordinal, boolean isForGood) {

  /// A fault that never occurs.
  static final Fault NONE = new Fault("none", ".", 0, false);

  /// The inverse of [#toString].
  static Fault parse(String text) {
    String[] words = text.split(" ", 4);
    return new Fault(words[0], words[1], Integer.parseInt(words[2]), words.length > 3);
  }

  @Override
  public String toString() {
    return act + " " + file + " " + ordinal + (isForGood ? " for good" : "");
  }
}
