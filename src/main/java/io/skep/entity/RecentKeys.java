package io.skep.entity;

import java.util.List;
import java.util.stream.Stream;

/**
 * The keys of the latest audit records that an entity has stored, newest first, for detecting
 * duplicates. The limit exceeds the number of records that a node resends in one batch.
 */
public record RecentKeys(List<String> keys) {
  public static final RecentKeys NONE = new RecentKeys(List.of());

  private static final int MAX_KEYS = 200;

  public boolean contains(String key) {
    return keys.contains(key);
  }

  public RecentKeys with(String key) {
    return new RecentKeys(Stream.concat(Stream.of(key), keys.stream()).limit(MAX_KEYS).toList());
  }
}
