package io.skep.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A page is read only when its first element is needed. */
final class PagesTest {
  private final List<Integer> asked = new ArrayList<>();
  private final Stream<Integer> all = Pages.stream(() -> after(0), this::after);

  @Test
  void allPagesAreJoined() {
    assertThat(all.toList()).containsExactly(1, 2, 3, 4);
    assertThat(asked).containsExactly(0, 2, 4);
  }

  @Test
  void noPageIsReadAhead() {
    assertThat(asked).isEmpty();
    assertThat(all.filter(number -> number == 2).iterator().next()).isEqualTo(2);
    assertThat(asked).containsExactly(0);
  }

  private List<Integer> after(int last) {
    asked.add(last);
    return last < 4 ? List.of(last + 1, last + 2) : List.of();
  }
}
