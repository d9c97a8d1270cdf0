package io.skep.api.json;

import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the JSON and the sorted order of all objects of one kind, whose ids are of type K. Entries
 * of the view (the swarm's state) are immutable, so the JSON of an entry is valid as long as the
 * view has the same instance. Lists are sorted by id, as in Swarm's store.
 */
public final class RenderCache<K extends Comparable<K>, T> {

  /** Removed objects are evicted once the cache has this many more than twice the objects. */
  private static final int EVICTION_SLACK = 1024;

  /** The cache is cleared at this size, because it may hold objects that were removed long ago. */
  private static final int MAX_ENTRIES = 25_000;

  private static final int MAX_CACHED_BYTES = 16 << 10;

  @FunctionalInterface
  public interface Renderer<K, T> {
    byte[] render(SwarmView view, K id, Versioned<T> entry);
  }

  private record Rendered<T>(Versioned<T> entry, byte[] bytes) {}

  private record Sorted<K, T>(
      Map<K, Versioned<T>> source, List<Map.Entry<K, Versioned<T>>> entries) {}

  private final Renderer<K, T> renderer;
  private final Map<K, Rendered<T>> rendered = new ConcurrentHashMap<>();
  private volatile @Nullable Sorted<K, T> sorted;

  public RenderCache(Renderer<K, T> renderer) {
    this.renderer = renderer;
  }

  /** Returns the JSON of an object. The array is shared and must not be modified. */
  public byte[] bytes(SwarmView view, K id, Versioned<T> entry) {
    Rendered<T> cached = rendered.get(id);
    if (cached != null && isSame(cached.entry(), entry)) {
      return cached.bytes();
    }
    byte[] bytes = renderer.render(view, id, entry);
    if (bytes.length > MAX_CACHED_BYTES) {
      return bytes;
    }
    if (rendered.size() >= MAX_ENTRIES) {
      rendered.clear();
    }
    rendered.put(id, new Rendered<>(entry, bytes));
    return bytes;
  }

  public List<Map.Entry<K, Versioned<T>>> sortedById(Map<K, Versioned<T>> objects) {
    Sorted<K, T> cached = sorted;
    if (cached != null && isSame(cached.source(), objects)) {
      return cached.entries();
    }
    List<Map.Entry<K, Versioned<T>>> entries =
        objects.entrySet().stream().sorted(Comparator.comparing(Map.Entry::getKey)).toList();
    sorted = new Sorted<>(objects, entries);
    if (rendered.size() > 2 * entries.size() + EVICTION_SLACK) {
      rendered.keySet().retainAll(objects.keySet());
    }
    return entries;
  }

  @SuppressWarnings("ReferenceEquality") // identity suffices here, and equals() is expensive
  private static boolean isSame(Object a, Object b) {
    return a == b;
  }
}
