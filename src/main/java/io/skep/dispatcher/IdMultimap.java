package io.skep.dispatcher;

import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/** An immutable multimap from a key to a set of IDs. */
record IdMultimap(PMap<String, PSet<String>> members) {
  static final IdMultimap EMPTY = new IdMultimap(HashTreePMap.empty());

  Set<String> get(String key) {
    return members.getOrDefault(key, HashTreePSet.empty());
  }

  /** Returns a copy in which the ID is added to the key's set, or removed from it. */
  IdMultimap with(String key, String id, boolean present) {
    PSet<String> before = members.getOrDefault(key, HashTreePSet.empty());
    PSet<String> after = present ? before.plus(id) : before.minus(id);
    return new IdMultimap(after.isEmpty() ? members.minus(key) : members.plus(key, after));
  }
}
