package io.skep.dispatcher;

import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/** An immutable multimap from a key to a set of IDs. */
record Groups(PMap<String, PSet<String>> members) {
  static final Groups NONE = new Groups(HashTreePMap.empty());

  Set<String> of(String key) {
    return members.getOrDefault(key, HashTreePSet.empty());
  }

  /** Returns a copy in which the ID is added to the key's set, or removed from it. */
  Groups with(String key, String id, boolean member) {
    PSet<String> before = members.getOrDefault(key, HashTreePSet.empty());
    PSet<String> after = member ? before.plus(id) : before.minus(id);
    return new Groups(after.isEmpty() ? members.minus(key) : members.plus(key, after));
  }
}
