package io.skep.journal.cassandra;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Determines which leader term each part of the log belongs to, and so which rows are valid.
 *
 * <p>When a leader takes over, it reads everything that its predecessors may have acknowledged, and
 * then records the index at which its own term starts. A row is valid if its term is the newest of
 * all terms that start at or before the row's index. Immutable.
 */
final class TermHistory {
  static final TermHistory NONE = new TermHistory(new TreeMap<>());

  private final NavigableMap<Long, Long> firstIndexByTerm;

  private TermHistory(NavigableMap<Long, Long> firstIndexByTerm) {
    this.firstIndexByTerm = firstIndexByTerm;
  }

  TermHistory with(long term, long firstIndex) {
    var copy = new TreeMap<>(firstIndexByTerm);
    copy.put(term, firstIndex);
    return new TermHistory(copy);
  }

  /** The newest term with a recorded start, 0 for none. */
  long newestTerm() {
    return firstIndexByTerm.isEmpty() ? 0 : firstIndexByTerm.lastKey();
  }

  boolean has(long term) {
    return firstIndexByTerm.containsKey(term);
  }

  /** The index at which the newest term starts, 0 for none. */
  long newestTermStart() {
    return firstIndexByTerm.isEmpty() ? 0 : firstIndexByTerm.lastEntry().getValue();
  }

  /** The term that an index belongs to, 0 for none. */
  long termAt(long index) {
    for (var termStart : firstIndexByTerm.descendingMap().entrySet()) {
      if (termStart.getValue() <= index) {
        return termStart.getKey();
      }
    }
    return 0;
  }

  boolean isValid(long term, long index) {
    return term != 0 && termAt(index) == term;
  }

  /** The last index before a newer term starts; {@code Long.MAX_VALUE} if none does. */
  long lastIndexOf(long term) {
    return firstIndexByTerm.tailMap(term, false).values().stream()
        .mapToLong(first -> first - 1)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the first gap in the valid rows, given their ordered keys within inclusive bounds. */
  Optional<LostRows> firstGap(Iterator<LogRowPosition> positions, long from, long to) {
    long next = from;
    while (positions.hasNext()) {
      var position = positions.next();
      if (isValid(position.term(), position.index())) {
        if (position.index() > next) {
          return Optional.of(LostRows.ofLog(next, position.index() - 1));
        }
        next++;
      }
    }
    return next > to ? Optional.empty() : Optional.of(LostRows.ofLog(next, to));
  }

  /** The start indexes of all terms with valid rows, in order. */
  List<Long> termStarts() {
    return firstIndexByTerm.entrySet().stream()
        .filter(termStart -> isValid(termStart.getKey(), termStart.getValue()))
        .map(java.util.Map.Entry::getValue)
        .toList();
  }

  /** Returns the valid rows of a list sorted by index and term, up to a gap or partial write. */
  List<LogRow> contiguousRows(List<LogRow> rows, long from) {
    var valid = new ArrayList<LogRow>();
    int completeCount = 0;
    long next = from;
    for (var row : rows) {
      if (row.index() > next) {
        break;
      }
      if (row.index() == next && isValid(row.term(), next)) {
        valid.add(row);
        next++;
        if (row.remainingInWrite() == 0) { // the last row of an atomic write
          completeCount = valid.size();
        }
      }
    }
    return List.copyOf(valid.subList(0, completeCount));
  }
}
