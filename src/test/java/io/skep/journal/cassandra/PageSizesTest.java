package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** An answer has many rows if they are small, and ends soon after large ones begin. */
final class PageSizesTest {
  private static final int LARGE = 2 << 20;

  private final NavigableMap<Long, Integer> noted = new TreeMap<>();

  @Test
  void aSingleLargeRowDoesNotShortenTheAnswer() {
    noted.put(5L, LARGE);
    assertThat(PageSizes.next(1, noted, 500)).isEqualTo(PageSizes.MAX_PAGE_ROWS);
  }

  @Test
  void largeRowsAfterSmallOnesAreForeseen() {
    for (long index = 200; index < 500; index++) {
      noted.put(index, LARGE);
    }
    assertThat(PageSizes.next(1, noted, 500)).isEqualTo(PageSizes.MAX_PAGE_ROWS);
    assertThat(PageSizes.next(191, noted, 500)).isEqualTo(12);
    assertThat(PageSizes.next(300, noted, 0)).isEqualTo(3);
  }

  @Test
  void withoutNotesTheLastAnswerDecides() {
    assertThat(PageSizes.next(1, noted, LARGE)).isEqualTo(3);
    assertThat(PageSizes.next(1, noted, 8 << 20)).isOne();
  }
}
