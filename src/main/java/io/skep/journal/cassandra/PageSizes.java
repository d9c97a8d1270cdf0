package io.skep.journal.cassandra;

import java.util.NavigableMap;

/** How many rows to ask Cassandra for. It can only limit their number, not their size. */
final class PageSizes {
  /** The rows in one answer if they are small. */
  static final int MOST = 128;

  /** Rows of more bytes are noted as {@link LargeRows}. */
  static final int LARGE = 64 << 10;

  private PageSizes() {}

  /**
   * Returns the number of rows up to the first with which an answer exceeds {@link
   * LogTable#PAGE_BYTES}.
   *
   * @param from the position of the next row
   * @param noted the bytes of large rows by their positions
   * @param largest the bytes of the largest row in the last answer, since earlier releases noted
   *     nothing; 0 if there was none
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
