package io.skep.journal.cassandra;

import java.util.NavigableMap;

/** Chooses the page size of a query. Cassandra can limit a page only by rows, not by bytes. */
final class PageSizes {
  static final int MOST = 128;

  /** Rows above this size get a size hint in {@link LargeRows}. */
  static final int LARGE = 64 << 10;

  private PageSizes() {}

  /**
   * Returns the number of rows up to the first that takes a page over {@link LogTable#PAGE_BYTES}.
   *
   * @param from the position of the next row
   * @param noted the sizes of large rows in bytes, by position
   * @param largest the size of the previous page's largest row, or 0; needed because earlier
   *     releases wrote no hints
   */
  static int next(long from, NavigableMap<Long, Integer> noted, int largest) {
    int rows = (int) Math.min(MOST, LogTable.PAGE_BYTES / Math.max(1, largest) + 1);
    long bytes = 0;
    for (var row : noted.subMap(from, from + rows).entrySet()) {
      bytes += row.getValue();
      if (bytes > LogTable.PAGE_BYTES) {
        return (int) (row.getKey() - from + 1);
      }
    }
    return rows;
  }
}
