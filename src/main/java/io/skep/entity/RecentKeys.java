package io.skep.entity;

import java.util.List;
import java.util.stream.Stream;

/** The keys of an entity's latest events. There are more than a node sends again at once. */
public record RecentKeys(List<String> keys) {
  /** Those of an entity without events. */
  public static final RecentKeys NONE = new RecentKeys(List.of());

  private static final int MOST = 200;

  /** Whether the key is one of them. */
  public boolean has(String key) {
    return keys.contains(key);
  }

  /** Returns them with a newer one. */
  public RecentKeys and(String key) {
    return new RecentKeys(Stream.concat(Stream.of(key), keys.stream()).limit(MOST).toList());
  }
}
