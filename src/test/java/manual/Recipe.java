package manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/// Names blocks of a page by the title of their section.
///
/// @param numbers empty for all blocks of the section
record Recipe(Page page, String title, List<Integer> numbers) {

  Recipe only(Integer... some) {
    return page.section(title, some);
  }

  /// @throws AssertionError if the page lacks one of them
  List<Block> blocks() {
    var all = page.blocks().stream().filter(block -> block.title().equals(title)).toList();
    assertThat(all)
        .as("the blocks below \"%s\" in %s.md", title, page.name())
        .hasSizeGreaterThanOrEqualTo(numbers.stream().reduce(1, Math::max));
    return numbers.isEmpty() ? all : numbers.stream().map(n -> all.get(n - 1)).toList();
  }
}
