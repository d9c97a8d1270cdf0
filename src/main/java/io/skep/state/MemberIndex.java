package io.skep.state;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/** Updates an immutable multimap from keys to sets of members. Empty sets are removed. */
final class MemberIndex {
  private MemberIndex() {}

  /** Moves a member from one key to another; null stands for no key. */
  static <K, M> PMap<K, PSet<M>> move(
      PMap<K, PSet<M>> index, M member, @Nullable K from, @Nullable K to) {
    if (Objects.equals(from, to)) {
      return index;
    }
    PMap<K, PSet<M>> without = from == null ? index : remove(index, from, member);
    return to == null ? without : add(without, to, member);
  }

  private static <K, M> PMap<K, PSet<M>> add(PMap<K, PSet<M>> index, K key, M member) {
    PSet<M> members = index.get(key);
    return index.plus(key, (members == null ? HashTreePSet.<M>empty() : members).plus(member));
  }

  private static <K, M> PMap<K, PSet<M>> remove(PMap<K, PSet<M>> index, K key, M member) {
    PSet<M> members = index.get(key);
    if (members == null) {
      return index;
    }
    PSet<M> remaining = members.minus(member);
    return remaining.isEmpty() ? index.minus(key) : index.plus(key, remaining);
  }
}
