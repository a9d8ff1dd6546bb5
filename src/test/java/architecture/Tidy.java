package architecture;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Rules for the style of a source file. Each rule returns its violations as `path:line: what`.
final class Tidy {
  /// Lines of code. Imports, comments and blank lines do not count, so that the limit is no reason
  /// to write less documentation.
  static final int MAX_FILE_LINES = 400;

  /// Tests may be longer, because some fixtures build a whole member.
  static final int MAX_TEST_FILE_LINES = 500;

  static final int MAX_METHOD_LINES = 40;

  /// Tests may be longer, because the annotations of a test can hold a table of cases.
  static final int MAX_TEST_METHOD_LINES = 60;

  static final int MAX_COLUMNS = 100;

  /// Names that say nothing about the purpose of a class.
  private static final Pattern EMPTY_NAME =
      Pattern.compile("Abstract.*|.*(Impl|Manager|Utils?|Helper)");

  /// Markers of unfinished work. The brackets keep the rule from matching this line.
  private static final Pattern MARKER = Pattern.compile("\\b(TOD[O]|FIXM[E]|XX[X])\\b");

  /// Comment lines that begin with a clause instead of a noun.
  private static final Pattern CLAUSE_AS_SUBJECT =
      Pattern.compile("^\\s*//+ (- )?(Who|Whoever|Those|What|Whatever|Since when) .*");

  private static final Pattern COMPARISON =
      Pattern.compile("contains|startsWith|endsWith|equals|equalsIgnoreCase|matches|indexOf");

  /// Fixed words: a literal, a constant, or the text of an error of etcd.
  private static final Pattern WORDS = Pattern.compile("\"|\\b[A-Z][A-Z_]{2,}\\b|\\.text\\(\\)");

  /// The calls that return the text of a failure.
  private static final String FAILURE_TEXT =
      "\\bget(Message|LocalizedMessage|Description|Reason|CancelReason|Problem)\\(\\)"
          + "|\\b(Reasons\\.of\\w*|ExitCodes\\.reason)\\(";

  /// A part of a sentence, or the name of an exception.
  private static final Pattern PROSE = Pattern.compile("[a-z]{2}:? \\S|[a-z]Exception");

  /// A number with separators or leading zeros in a format that gets no locale.
  private static final Pattern LOCAL_NUMBER =
      Pattern.compile(
          "%([-0-9]*(,[0-9.]*[df]|\\.[0-9]+f)|0[0-9]+d)[^\"\\n]*\"(\\s*\\+ \"[^\\n]*\")*\\)?"
              + "\\s*\\.formatted\\(");

  private Tidy() {}

  static List<String> numbersInTheDefaultLocale(Source source) {
    return LOCAL_NUMBER
        .matcher(source.text())
        .results()
        .map(found -> source.path() + ":" + source.lineOf(found.start()) + ": use Locale.ROOT")
        .toList();
  }

  static List<String> clausesAsSubjects(Source source) {
    return lines(
        source,
        line -> CLAUSE_AS_SUBJECT.matcher(line).matches(),
        "begin the sentence with a noun, not with a clause");
  }

  static List<String> longFile(Source source) {
    long lines = source.text().lines().filter(Tidy::isCode).count();
    int most = isTest(source) ? MAX_TEST_FILE_LINES : MAX_FILE_LINES;
    return lines <= most
        ? List.of()
        : List.of(source.path() + ":" + lines + ": more than " + most + " lines of code");
  }

  private static boolean isCode(String line) {
    var text = line.strip();
    return !text.isEmpty()
        && !text.startsWith("//")
        && !text.startsWith("import ")
        && !text.startsWith("package ");
  }

  /// Imports may be longer, because the formatter cannot break them.
  static List<String> longLines(Source source) {
    return lines(
        source,
        line -> columns(line) > MAX_COLUMNS && !line.startsWith("import "),
        "more than " + MAX_COLUMNS + " columns");
  }

  static List<String> markersOfUnfinishedWork(Source source) {
    return lines(source, line -> MARKER.matcher(line).find(), "do it now or leave it out");
  }

  static List<String> longMethods(Source source) {
    int most = isTest(source) ? MAX_TEST_METHOD_LINES : MAX_METHOD_LINES;
    return scan(
        source,
        (tree, found) -> {
          if (tree instanceof MethodTree method && lineCount(source, method) > most) {
            found.accept(method, method.getName() + " is over " + most + " lines");
          }
        });
  }

  private static boolean isTest(Source source) {
    return source.path().toString().contains("src/test/");
  }

  static List<String> emptyNames(Source source) {
    return scan(
        source,
        (tree, found) -> {
          if (tree instanceof ClassTree type
              && EMPTY_NAME.matcher(type.getSimpleName()).matches()) {
            found.accept(type, "a name that says nothing: " + type.getSimpleName());
          }
        });
  }

  /// Finds calls of `Thread.sleep` and `TimeUnit.sleep`, waits for a condition that is always true,
  /// and `parkNanos` in a class of tests. A fixture may pace its load with that, and `time.sleep`
  /// waits for a `ManualTime`.
  static List<String> sleeps(Source source) {
    return scan(
        source,
        (tree, found) -> {
          if (isSleep(tree) || isDisguisedSleep(source, tree)) {
            found.accept(tree, "sleeps; await a condition");
          }
        });
  }

  private static boolean isSleep(Tree tree) {
    return switch (tree) {
      case MethodInvocationTree call ->
          nameOf(call).matches("sleep(Uninterruptibly)?")
              && !call.getMethodSelect().toString().equals("time.sleep");
      case MemberReferenceTree reference -> reference.getName().contentEquals("sleep");
      default -> false;
    };
  }

  private static boolean isDisguisedSleep(Source source, Tree tree) {
    return tree instanceof MethodInvocationTree call
        && switch (nameOf(call)) {
          case "until" -> call.getArguments().toString().matches("\\(\\) ?-> ?true");
          case "parkNanos" -> source.path().toString().endsWith("Test.java");
          default -> false;
        };
  }

  private static String nameOf(MethodInvocationTree call) {
    return call.getMethodSelect() instanceof MemberSelectTree select
        ? select.getIdentifier().toString()
        : call.getMethodSelect().toString();
  }

  /// Finds comparisons of the text of a failure with fixed words, also through a variable. A text
  /// can take other ways, so it also finds comparisons of anything with a part of a sentence.
  static List<String> decisionsFromProse(Source source) {
    var texts = new ArrayList<>(List.of(FAILURE_TEXT));
    var sentences = new HashSet<String>();
    Predicate<Tree> hasText =
        tree -> Pattern.compile(String.join("|", texts)).matcher(tree.toString()).find();
    boolean readsTexts = Pattern.compile(FAILURE_TEXT).matcher(source.text()).find();
    return scan(
        source,
        (tree, found) -> {
          if (tree instanceof MethodTree) {
            texts.subList(1, texts.size()).clear();
          } else if (tree instanceof VariableTree constant && isProse(constant.getInitializer())) {
            sentences.add(constant.getName().toString());
          } else if (readsTexts
              && tree instanceof VariableTree variable
              && isText(variable, hasText)) {
            texts.add("(?<![\\w.])" + variable.getName() + "\\b(?!\\()");
          } else if (comparesWithProse(tree, sentences)
              || (readsTexts && comparesWithWords(tree, hasText))) {
            found.accept(tree, "decides by the text of a failure; use its type or its code");
          }
        });
  }

  private static boolean isProse(Tree tree) {
    return tree instanceof LiteralTree literal
        && literal.getValue() instanceof String text
        && PROSE.matcher(text).find();
  }

  /// Equality with a constant of the same file does not depend on its words.
  ///
  /// @param sentences the names of the variables that hold prose
  private static boolean comparesWithProse(Tree tree, Set<String> sentences) {
    return tree instanceof MethodInvocationTree call
        && call.getMethodSelect() instanceof MemberSelectTree select
        && COMPARISON.matcher(select.getIdentifier()).matches()
        && Stream.concat(Stream.of(select.getExpression()), call.getArguments().stream())
            .anyMatch(each ->
                isProse(each)
                    || (sentences.contains(each.toString()) && !nameOf(call).equals("equals")));
  }

  private static boolean isText(VariableTree variable, Predicate<Tree> hasText) {
    var type = variable.getType();
    return (type == null || type.toString().equals("String"))
        && variable.getInitializer() != null
        && hasText.test(variable.getInitializer());
  }

  private static boolean comparesWithWords(Tree tree, Predicate<Tree> hasText) {
    return switch (tree) {
      case MethodInvocationTree call ->
          COMPARISON.matcher(nameOf(call)).matches()
              && WORDS.matcher(call.toString()).find()
              && hasText.test(call);
      case SwitchTree choice -> hasText.test(choice.getExpression());
      case SwitchExpressionTree choice -> hasText.test(choice.getExpression());
      default -> false;
    };
  }

  private static long lineCount(Source source, Tree tree) {
    long start = source.positions().getStartPosition(source.tree(), tree);
    long end = source.positions().getEndPosition(source.tree(), tree);
    return source.lineOf(end) - source.lineOf(start) + 1;
  }

  private static long columns(String line) {
    return line.codePoints().count();
  }

  private static List<String> lines(Source source, Predicate<String> bad, String what) {
    List<String> lines = source.text().lines().toList();
    return IntStream.range(0, lines.size())
        .filter(i -> bad.test(lines.get(i)))
        .mapToObj(i -> source.path() + ":" + (i + 1) + ": " + what)
        .toList();
  }

  private static List<String> scan(Source source, BiConsumer<Tree, BiConsumer<Tree, String>> rule) {
    List<String> found = new ArrayList<>();
    BiConsumer<Tree, String> add =
        (tree, what) -> {
          long start = source.positions().getStartPosition(source.tree(), tree);
          found.add(source.path() + ":" + source.lineOf(start) + ": " + what);
        };
    new TreeScanner<Void, Void>() {
      @Override
      public Void scan(Tree tree, Void unused) {
        if (tree != null) {
          rule.accept(tree, add);
        }
        return super.scan(tree, null);
      }
    }.scan(source.tree(), null);
    return found;
  }
}
