package io.skep.audit.difference;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.difference.Difference.How;
import io.skep.model.display.Masking;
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
  private static final JsonNode NONE = MissingNode.getInstance();

  /** A value's display name, such as {@code limit memory}, and its JSON field name. */
  private record Place(String name, String field) {
    Place child(String child) {
      return new Place(joined(name, Fields.name(field, child)), child);
    }

    Place entry(String title) {
      return new Place(joined(name, title), field);
    }
  }

  private final UnaryOperator<String> networks;
  private final Masking masking;
  private final List<Difference> found = new ArrayList<>();

  /** Differences in notation only, such as an empty list versus a missing one. */
  private final List<Difference> spellings = new ArrayList<>();

  private Comparison(UnaryOperator<String> networks, Masking masking) {
    this.networks = networks;
    this.masking = masking;
  }

  /** Returns the differences. Those in notation only are returned if there are no others. */
  static List<Difference> of(
      JsonNode from, JsonNode to, UnaryOperator<String> networks, Masking masking) {
    Comparison comparison = new Comparison(networks, masking);
    comparison.compare(new Place("", ""), from, to);
    return List.copyOf(comparison.found.isEmpty() ? comparison.spellings : comparison.found);
  }

  private void compare(Place place, JsonNode from, JsonNode to) {
    if (from.equals(to) || (isAbsent(from) && isAbsent(to))) {
      return;
    }
    if (from.isObject() || to.isObject()) {
      object(place, from, to);
    } else if (place.field().equals("Env")) {
      variables(place, from, to);
    } else if ((from.isArray() || to.isArray()) && !Fields.isCommand(place.field())) {
      list(place, from, to);
    } else if (place.field().equals("ForceUpdate")) {
      forced(from, to);
    } else {
      (isBlank(from) && isBlank(to) ? spellings : found).add(single(place, from, to));
    }
  }

  private void object(Place place, JsonNode from, JsonNode to) {
    if (Fields.isMap(place.field())) {
      map(place, from, to);
      return;
    }
    int before = found.size() + spellings.size();
    if (place.name().isEmpty() && place.field().equals("Mode") && !mode(from).equals(mode(to))) {
      found.add(Difference.of("mode", mode(from), mode(to)));
    }
    Set<String> fields = new LinkedHashSet<>();
    to.fieldNames().forEachRemaining(fields::add);
    from.fieldNames().forEachRemaining(fields::add);
    fields.forEach(field -> compare(place.child(field), from.path(field), to.path(field)));
    if (found.size() + spellings.size() == before && isAbsent(from) != isAbsent(to)) {
      String name = place.name().isEmpty() ? Fields.words(place.field()) : place.name();
      spellings.add(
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

  private void forced(JsonNode from, JsonNode to) {
    if (from.asLong() != to.asLong()) {
      String text = "all tasks replaced (--force)";
      found.add(
          new Difference(
              "force update", "", How.CHANGED, from.asText("0"), to.asText("0"), false, text));
    }
  }

  private Difference single(Place place, JsonNode from, JsonNode to) {
    Function<JsonNode, List<String>> omitted =
        value ->
            value.isArray()
                ? omittedWords(Fields.words(value))
                : masking.omitted(Fields.credentialName(place.field()), value.asText(""));
    return Values.differ(
        place.name(),
        "",
        isAbsent(from) ? null : Fields.value(place.field(), from, masking),
        isAbsent(to) ? null : Fields.value(place.field(), to, masking),
        omitted.apply(from),
        omitted.apply(to));
  }

  private List<String> omittedWords(List<String> words) {
    List<String> shown = masking.command(words);
    List<String> omitted = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      if (!shown.get(i).equals(words.get(i))) {
        List<String> parts = masking.omitted("", words.get(i));
        omitted.addAll(parts.isEmpty() ? List.of(words.get(i)) : parts);
      }
    }
    return omitted;
  }

  private void map(Place place, JsonNode from, JsonNode to) {
    Set<String> keys = new TreeSet<>();
    from.fieldNames().forEachRemaining(keys::add);
    to.fieldNames().forEachRemaining(keys::add);
    for (String key : keys) {
      JsonNode old = from.path(key);
      JsonNode now = to.path(key);
      if (!old.equals(now)) {
        found.add(
            Values.differ(
                place.name(),
                key,
                old.isMissingNode() ? null : shown(key, old),
                now.isMissingNode() ? null : shown(key, now),
                masking.omitted(key, old.asText("")),
                masking.omitted(key, now.asText(""))));
      }
    }
  }

  private String shown(String key, JsonNode value) {
    return value.isNull() ? "(unset)" : masking.value(key, value.asText());
  }

  private void variables(Place place, JsonNode from, JsonNode to) {
    int before = found.size();
    map(place, byName(from), byName(to));
    if (found.size() == before && from.size() + to.size() > 0) {
      reordered(place, from.size() == to.size() ? "reordered" : "repeats other names");
    }
  }

  /** Indexes variables by name. Of duplicates the last wins, as it does in the container. */
  private static JsonNode byName(JsonNode variables) {
    ObjectNode byName = JsonNodeFactory.instance.objectNode();
    for (String variable : Fields.words(variables)) {
      String[] sides = variable.split("=", 2);
      byName.put(sides[0], sides.length == 1 ? null : sides[1]);
    }
    return byName;
  }

  private void reordered(Place place, String how) {
    found.add(
        new Difference(
            place.name(), "", How.REORDERED, null, null, false, place.name() + " " + how));
  }

  private void list(Place place, JsonNode from, JsonNode to) {
    List<Entry> old = entries(place, from);
    List<Entry> now = entries(place, to);
    pair(old, now, entry -> entry.title() + "\n" + entry.rest(), (one, other) -> {});
    if (old.isEmpty() && now.isEmpty() && !from.isEmpty()) {
      reordered(place, "reordered");
    }
    pair(old, now, Entry::title, (one, other) -> changed(place, one, other));
    for (int i = 0; i < Entry.IDENTITIES; i++) {
      int rank = i;
      pair(old, now, entry -> entry.identity(rank), (one, other) -> changed(place, one, other));
    }
    old.forEach(entry -> found.add(whole(place, entry, How.REMOVED)));
    now.forEach(entry -> found.add(whole(place, entry, How.ADDED)));
  }

  private List<Entry> entries(Place place, JsonNode list) {
    return list.valueStream()
        .map(entry -> Entry.of(place.field(), entry, networks))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Removes the entries with equal keys from both lists, and reports each such pair. */
  private static void pair(
      List<Entry> old,
      List<Entry> now,
      Function<Entry, String> key,
      BiConsumer<Entry, Entry> each) {
    Map<String, Deque<Integer>> waiting = new HashMap<>();
    for (int i = 0; i < old.size(); i++) {
      waiting.computeIfAbsent(key.apply(old.get(i)), missing -> new ArrayDeque<>()).add(i);
    }
    List<Entry> unpaired = new ArrayList<>();
    for (Entry entry : now) {
      Integer partner = waiting.getOrDefault(key.apply(entry), new ArrayDeque<>(0)).poll();
      if (partner == null) {
        unpaired.add(entry);
      } else {
        each.accept(old.get(partner), entry);
      }
    }
    List<Entry> left =
        waiting.values().stream().flatMap(Deque::stream).sorted().map(old::get).toList();
    old.clear();
    old.addAll(left);
    now.clear();
    now.addAll(unpaired);
  }

  private void changed(Place place, Entry old, Entry now) {
    Place entry = place.entry(masking.text(now.title()));
    if (old.title().equals(now.title())) {
      compare(entry, old.rest(), now.rest());
      return;
    }
    found.add(
        Values.differ(
            place.name(),
            "",
            masking.text(old.title()),
            masking.text(now.title()),
            masking.omitted("", old.title()),
            masking.omitted("", now.title())));
    compare(entry, old.restWithoutId(), now.restWithoutId());
  }

  /** Describes an entry that only one list has: {@code mount /data added (type volume; ...)}. */
  private Difference whole(Place place, Entry entry, How how) {
    Comparison inner = new Comparison(networks, masking);
    inner.compare(new Place("", place.field()), NONE, entry.restWithoutId());
    String title = masking.text(entry.title());
    String value = title + details(inner.found, UnaryOperator.identity());
    boolean isAdded = how == How.ADDED;
    return new Difference(
        place.name(),
        "",
        how,
        isAdded ? null : value,
        isAdded ? value : null,
        !title.equals(entry.title()) || inner.found.stream().anyMatch(Difference::masked),
        joined(place.name(), title.isEmpty() ? "" : Excerpts.of(title))
            + (isAdded ? " added" : " removed")
            + details(inner.found, Excerpts::of));
  }

  private static String details(List<Difference> fields, UnaryOperator<String> shown) {
    String text =
        fields.stream()
            .filter(each -> !Fields.isUsual(each.field(), each.to()))
            .map(each -> detail(joined(each.field(), each.key()), each.to(), shown))
            .collect(Collectors.joining("; "));
    return text.isEmpty() ? "" : " (" + text + ")";
  }

  private static String detail(String name, @Nullable String value, UnaryOperator<String> shown) {
    return value == null || value.equals("true") ? name : joined(name, shown.apply(value));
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
