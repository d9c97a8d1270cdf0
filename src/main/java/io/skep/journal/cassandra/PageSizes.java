package io.skep.journal.cassandra;

import java.util.NavigableMap;

/** Chooses the page size of a query. Cassandra can limit a page only by rows, not by bytes. */
final class PageSizes {
  static final int MAX_PAGE_ROWS = 128;

  /** Rows above this size get a size hint in {@link LargeRows}. */
  static final int LARGE_ROW_BYTES = 64 << 10;

  private PageSizes() {}

  /**
   * Returns the number of rows up to the first that takes a page over {@link LogTable#PAGE_BYTES}.
   *
   * @param from the position of the next row
   * @param sizeHints the sizes of large rows in bytes, by position
   * @param maxRowBytes the size of the previous page's largest row, or 0; needed because earlier
   *     releases wrote no hints
   */
  static int next(long from, NavigableMap<Long, Integer> sizeHints, int maxRowBytes) {
    int rows = (int) Math.min(MAX_PAGE_ROWS, LogTable.PAGE_BYTES / Math.max(1, maxRowBytes) + 1);
    long bytes = 0;
    for (var row : sizeHints.subMap(from, from + rows).entrySet()) {
      bytes += row.getValue();
      if (bytes > LogTable.PAGE_BYTES) {
        return (int) (row.getKey() - from + 1);
      }
    }
    return rows;
  }
}
