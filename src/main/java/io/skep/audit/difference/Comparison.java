package io.skep.audit.difference;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.difference.Difference.How;
import io.skep.model.display.SecretMasking;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Walks two specs in Docker's JSON format side by side, and collects their differences. */
final class Comparison {
  private static final JsonNode MISSING = MissingNode.getInstance();

  /** A value's display name, such as {@code limit memory}, and its JSON field name. */
  private record Location(String name, String field) {
    Location child(String child) {
      return new Location(joined(name, Fields.displayName(field, child)), child);
    }

    Location entry(String title) {
      return new Location(joined(name, title), field);
    }
  }

  private final UnaryOperator<String> networkNames;
  private final SecretMasking masking; // hides credentials; masked parts are the hidden text
  private final List<Difference> differences = new ArrayList<>();

  /** Differences in notation only, such as an empty list versus a missing one. */
  private final List<Difference> notationOnly = new ArrayList<>();

  private Comparison(UnaryOperator<String> networkNames, SecretMasking masking) {
    this.networkNames = networkNames;
    this.masking = masking;
  }

  /** Returns the differences, or, if there are no real ones, those in notation only. */
  static List<Difference> of(
      JsonNode from, JsonNode to, UnaryOperator<String> networkNames, SecretMasking masking) {
    Comparison comparison = new Comparison(networkNames, masking);
    comparison.compare(new Location("", ""), from, to);
    return List.copyOf(
        comparison.differences.isEmpty() ? comparison.notationOnly : comparison.differences);
  }

  private void compare(Location location, JsonNode from, JsonNode to) {
    if (from.equals(to) || (isAbsent(from) && isAbsent(to))) {
      return;
    }
    if (from.isObject() || to.isObject()) {
      compareObjects(location, from, to);
    } else if (location.field().equals("Env")) {
      compareEnv(location, from, to);
    } else if ((from.isArray() || to.isArray()) && !Fields.isCommand(location.field())) {
      compareLists(location, from, to);
    } else if (location.field().equals("ForceUpdate")) {
      compareForceUpdate(from, to);
    } else {
      (isBlank(from) && isBlank(to) ? notationOnly : differences)
          .add(valueDifference(location, from, to));
    }
  }

  private void compareObjects(Location location, JsonNode from, JsonNode to) {
    if (Fields.isUserKeyedMap(location.field())) {
      compareMaps(location, from, to);
      return;
    }
    int countBefore = differences.size() + notationOnly.size();
    if (location.name().isEmpty()
        && location.field().equals("Mode")
        && !mode(from).equals(mode(to))) {
      differences.add(Difference.of("mode", mode(from), mode(to)));
    }
    Set<String> fields = new LinkedHashSet<>();
    to.fieldNames().forEachRemaining(fields::add);
    from.fieldNames().forEachRemaining(fields::add);
    fields.forEach(field -> compare(location.child(field), from.path(field), to.path(field)));
    if (differences.size() + notationOnly.size() == countBefore && isAbsent(from) != isAbsent(to)) {
      // Fields.words turns "StopSignal" into "stop signal".
      String name = location.name().isEmpty() ? Fields.words(location.field()) : location.name();
      notationOnly.add(
          Difference.of(
              name, isAbsent(from) ? "(none)" : "(empty)", isAbsent(to) ? "(none)" : "(empty)"));
    }
  }

  private static String mode(JsonNode mode) {
    return mode.isEmpty()
        ? "(none)"
        : mode.propertyStream()
            .map(each -> Fields.words(each.getKey()))
            .collect(Collectors.joining(" and "));
  }

  private void compareForceUpdate(JsonNode from, JsonNode to) {
    if (from.asLong() != to.asLong()) {
      String text = "all tasks replaced (--force)";
      differences.add(
          new Difference(
              "force update", "", How.CHANGED, from.asText("0"), to.asText("0"), false, text));
    }
  }

  private Difference valueDifference(Location location, JsonNode from, JsonNode to) {
    Function<JsonNode, List<String>> maskedParts =
        value ->
            value.isArray()
                ? maskedParts(Fields.words(value)) // the array's strings
                : masking.maskedParts(Fields.credentialName(location.field()), value.asText(""));
    return ValueChanges.difference(
        location.name(),
        "",
        isAbsent(from) ? null : Fields.formatValue(location.field(), from, masking),
        isAbsent(to) ? null : Fields.formatValue(location.field(), to, masking),
        maskedParts.apply(from),
        maskedParts.apply(to));
  }

  private List<String> maskedParts(List<String> arguments) {
    List<String> masked = masking.maskCommand(arguments);
    List<String> hidden = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      if (!masked.get(i).equals(arguments.get(i))) {
        List<String> parts = masking.maskedParts("", arguments.get(i));
        hidden.addAll(parts.isEmpty() ? List.of(arguments.get(i)) : parts);
      }
    }
    return hidden;
  }

  private void compareMaps(Location location, JsonNode from, JsonNode to) {
    Set<String> keys = new TreeSet<>();
    from.fieldNames().forEachRemaining(keys::add);
    to.fieldNames().forEachRemaining(keys::add);
    for (String key : keys) {
      JsonNode old = from.path(key);
      JsonNode current = to.path(key);
      if (!old.equals(current)) {
        differences.add(
            ValueChanges.difference(
                location.name(),
                key,
                old.isMissingNode() ? null : displayValue(key, old),
                current.isMissingNode() ? null : displayValue(key, current),
                masking.maskedParts(key, old.asText("")),
                masking.maskedParts(key, current.asText(""))));
      }
    }
  }

  private String displayValue(String key, JsonNode value) {
    return value.isNull() ? "(unset)" : masking.maskValue(key, value.asText());
  }

  private void compareEnv(Location location, JsonNode from, JsonNode to) {
    int countBefore = differences.size();
    compareMaps(location, byName(from), byName(to));
    if (differences.size() == countBefore && from.size() + to.size() > 0) {
      addReordered(location, from.size() == to.size() ? "reordered" : "repeats other names");
    }
  }

  /** Indexes variables by name. Of duplicates the last wins, as it does in the container. */
  private static JsonNode byName(JsonNode variables) {
    ObjectNode byName = JsonNodeFactory.instance.objectNode();
    for (String variable : Fields.words(variables)) { // words: the array's strings
      String[] sides = variable.split("=", 2);
      byName.put(sides[0], sides.length == 1 ? null : sides[1]);
    }
    return byName;
  }

  private void addReordered(Location location, String description) {
    differences.add(
        new Difference(
            location.name(),
            "",
            How.REORDERED,
            null,
            null,
            false,
            location.name() + " " + description));
  }

  /** Pairs the entries (such as mounts): equal ones, then by displayed title, then by identity. */
  private void compareLists(Location location, JsonNode from, JsonNode to) {
    List<Entry> old = entries(location, from);
    List<Entry> current = entries(location, to);
    removePairs(
        old, current, entry -> entry.title() + "\n" + entry.otherFields(), (one, other) -> {});
    if (old.isEmpty() && current.isEmpty() && !from.isEmpty()) {
      addReordered(location, "reordered");
    }
    removePairs(old, current, Entry::title, (one, other) -> compareEntries(location, one, other));
    for (int i = 0; i < Entry.MAX_IDENTITIES; i++) {
      int rank = i; // Pairs by each matching key, the most reliable first.
      removePairs(
          old,
          current,
          entry -> entry.identity(rank),
          (one, other) -> compareEntries(location, one, other));
    }
    old.forEach(entry -> differences.add(addedOrRemoved(location, entry, How.REMOVED)));
    current.forEach(entry -> differences.add(addedOrRemoved(location, entry, How.ADDED)));
  }

  private List<Entry> entries(Location location, JsonNode list) {
    return list.valueStream()
        .map(entry -> Entry.of(location.field(), entry, networkNames))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Removes the entries with equal keys from both lists, and reports each such pair. */
  private static void removePairs(
      List<Entry> old,
      List<Entry> current,
      Function<Entry, String> key,
      BiConsumer<Entry, Entry> onPair) {
    Map<String, Deque<Integer>> oldIndexesByKey = new HashMap<>();
    for (int i = 0; i < old.size(); i++) {
      oldIndexesByKey.computeIfAbsent(key.apply(old.get(i)), missing -> new ArrayDeque<>()).add(i);
    }
    List<Entry> unpairedNew = new ArrayList<>();
    for (Entry entry : current) {
      Integer partner = oldIndexesByKey.getOrDefault(key.apply(entry), new ArrayDeque<>(0)).poll();
      if (partner == null) {
        unpairedNew.add(entry);
      } else {
        onPair.accept(old.get(partner), entry);
      }
    }
    List<Entry> unpairedOld =
        oldIndexesByKey.values().stream().flatMap(Deque::stream).sorted().map(old::get).toList();
    old.clear();
    old.addAll(unpairedOld);
    current.clear();
    current.addAll(unpairedNew);
  }

  private void compareEntries(Location location, Entry old, Entry current) {
    Location entry = location.entry(masking.maskText(current.title()));
    if (old.title().equals(current.title())) {
      compare(entry, old.otherFields(), current.otherFields());
      return;
    }
    differences.add(
        ValueChanges.difference(
            location.name(),
            "",
            masking.maskText(old.title()),
            masking.maskText(current.title()),
            masking.maskedParts("", old.title()),
            masking.maskedParts("", current.title())));
    compare(entry, old.otherFieldsWithoutId(), current.otherFieldsWithoutId());
  }

  /** Describes an entry that only one list has: {@code mount /data added (type volume; ...)}. */
  private Difference addedOrRemoved(Location location, Entry entry, How changeType) {
    Comparison inner = new Comparison(networkNames, masking);
    inner.compare(new Location("", location.field()), MISSING, entry.otherFieldsWithoutId());
    String title = masking.maskText(entry.title());
    String value = title + details(inner.differences, UnaryOperator.identity());
    boolean isAdded = changeType == How.ADDED;
    return new Difference(
        location.name(),
        "",
        changeType,
        isAdded ? null : value,
        isAdded ? value : null,
        !title.equals(entry.title()) || inner.differences.stream().anyMatch(Difference::masked),
        joined(location.name(), title.isEmpty() ? "" : Excerpts.shorten(title))
            + (isAdded ? " added" : " removed")
            + details(inner.differences, Excerpts::shorten));
  }

  private static String details(List<Difference> fields, UnaryOperator<String> format) {
    String text =
        fields.stream()
            .filter(each -> !Fields.isDefault(each.field(), each.to()))
            .map(each -> detail(joined(each.field(), each.key()), each.to(), format))
            .collect(Collectors.joining("; "));
    return text.isEmpty() ? "" : " (" + text + ")";
  }

  private static String detail(String name, @Nullable String value, UnaryOperator<String> format) {
    return value == null || value.equals("true") ? name : joined(name, format.apply(value));
  }

  private static String joined(String one, String other) {
    return one.isEmpty() || other.isEmpty() ? one + other : one + " " + other;
  }

  private static boolean isAbsent(JsonNode value) {
    return value.isMissingNode() || value.isNull();
  }

  private static boolean isBlank(JsonNode value) {
    return isAbsent(value)
        || (value.isArray() ? value.isEmpty() : value.asText().isEmpty())
        || (value.isBoolean() && !value.asBoolean());
  }
}
