package io.skep.multijvm.careless;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The acknowledged rows that the operator has not given up, and the database that took each. */
final class Ledger {
  private final Map<Integer, Long> databases = new ConcurrentHashMap<>();

  void acknowledge(int row, long database) {
    databases.put(row, database);
  }

  Set<Integer> rows() {
    return Set.copyOf(databases.keySet());
  }

  boolean hasRowsOf(long database) {
    return databases.containsValue(database);
  }

  void giveUp(Set<Integer> rows) {
    databases.keySet().removeAll(rows);
  }
}
