package io.skep.model.spec.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses the generic resources of a node, as configured for Skep's daemon: {@code KIND=VALUE}. */
public final class GenericResources {
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  private GenericResources() {}

  /**
   * As in dockerd, a number is a count, and anything else the name of one resource. An item may
   * hold several, separated by commas. Throws {@link IllegalArgumentException} if one is invalid or
   * duplicate, or if a kind has both counts and names.
   */
  public static List<GenericResource> parse(List<String> items) {
    List<GenericResource> resources = new ArrayList<>();
    Map<String, Boolean> isCountByKind = new HashMap<>();
    Set<String> seen = new HashSet<>();
    for (String item : String.join(",", items).split(",", -1)) {
      if (item.isEmpty() && items.isEmpty()) {
        continue;
      }
      int equalsIndex = item.indexOf('=');
      if (equalsIndex < 1 || equalsIndex == item.length() - 1) {
        throw new IllegalArgumentException(item + " (expected: KIND=NAME or KIND=COUNT)");
      }
      String kind = item.substring(0, equalsIndex);
      String value = item.substring(equalsIndex + 1);
      boolean isCount = NUMBER.matcher(value).matches();
      Boolean earlierIsCount = isCountByKind.putIfAbsent(kind, isCount);
      boolean duplicate = earlierIsCount != null && (isCount || !seen.add(item));
      if (duplicate || (earlierIsCount != null && earlierIsCount != isCount)) {
        throw new IllegalArgumentException(
            item + " (expected: one count of a kind, or different names of it)");
      }
      seen.add(item);
      resources.add(resource(kind, value, isCount));
    }
    return List.copyOf(resources);
  }

  private static GenericResource resource(String kind, String value, boolean isCount) {
    return isCount
        ? new GenericResource(null, new DiscreteResource(kind, Long.parseLong(value)))
        : new GenericResource(new NamedResource(kind, value), null);
  }
}
