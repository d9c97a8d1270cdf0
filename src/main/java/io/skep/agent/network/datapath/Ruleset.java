package io.skep.agent.network.datapath;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The content of an nftables table, and the {@code nft -f} scripts that create or update it.
 *
 * @param table its family and name
 * @param declarations the declarations of its sets and maps, without elements
 * @param baseChains the text of its base chains; a change in them rewrites the whole table
 * @param chains the rules of its other chains, by name
 * @param elements the elements of each set or map; in a set, the values are empty
 */
public record Ruleset(
    String table,
    String declarations,
    String baseChains,
    SortedMap<String, List<String>> chains,
    SortedMap<String, Map<String, String>> elements) {

  static final Map<String, String> NO_ELEMENTS = Map.of();

  /** A table that does not exist. */
  static final Ruleset NONE = new Builder().build("", "", "");

  public static final class Builder {
    private final SortedMap<String, List<String>> chains = new TreeMap<>();
    private final SortedMap<String, Map<String, String>> elements = new TreeMap<>();

    public void rule(String chain, String rule) {
      chains.computeIfAbsent(chain, key -> new ArrayList<>()).add(rule);
    }

    /** Creates a chain even if it gets no rules. */
    public void chain(String chain) {
      chains.computeIfAbsent(chain, key -> new ArrayList<>());
    }

    boolean hasChain(String chain) {
      return chains.containsKey(chain);
    }

    void element(String set, String key) {
      element(set, key, "");
    }

    void element(String map, String key, String value) {
      elements.computeIfAbsent(map, name -> new LinkedHashMap<>()).put(key, value);
    }

    public Ruleset build(String table, String declarations, String baseChains) {
      return new Ruleset(table, declarations, baseChains, chains, elements);
    }
  }

  Ruleset with(String chain, List<String> rules, String newBaseChains) {
    SortedMap<String, List<String>> all = new TreeMap<>(chains);
    all.put(chain, rules);
    return new Ruleset(table, declarations, newBaseChains, all, elements);
  }

  /** Returns a script that atomically replaces the whole table. */
  public String replaceScript() {
    StringBuilder text = new StringBuilder();
    text.append("table ").append(table).append("\ndelete table ").append(table).append('\n');
    text.append("table ").append(table).append(" {\n").append(declarations);
    chains.forEach(
        (chain, rules) -> {
          text.append("chain ").append(chain).append(" {\n");
          rules.forEach(rule -> text.append(rule).append('\n'));
          text.append("}\n");
        });
    text.append(baseChains).append("}\n");
    elements.forEach((set, all) -> appendElementEdit("add", set, all, text));
    return text.toString();
  }

  /** Returns a script that atomically updates the table from an older state; empty if equal. */
  String updateScript(Ruleset before) {
    if (!before.declarations.equals(declarations) || !before.baseChains.equals(baseChains)) {
      return replaceScript();
    }
    StringBuilder text = new StringBuilder();
    chains.forEach(
        (chain, rules) -> appendChainUpdate(chain, rules, before.chains.get(chain), text));
    for (String set : allKeys(elements, before.elements)) {
      Map<String, String> old = before.elements.getOrDefault(set, NO_ELEMENTS);
      Map<String, String> current = elements.getOrDefault(set, NO_ELEMENTS);
      if (!old.equals(current)) {
        appendElementEdit("delete", set, without(old, current), text);
        appendElementEdit("add", set, without(current, old), text);
      }
    }
    before.chains.keySet().stream()
        .filter(chain -> !chains.containsKey(chain))
        .forEach(
            chain ->
                text.append("delete chain ").append(table).append(' ').append(chain).append('\n'));
    return text.toString();
  }

  static <T> List<String> allKeys(Map<String, T> one, Map<String, T> other) {
    TreeMap<String, T> all = new TreeMap<>(one);
    all.putAll(other);
    return List.copyOf(all.keySet());
  }

  /** Returns the elements that the second map does not have, or has with another value. */
  static Map<String, String> without(Map<String, String> all, Map<String, String> other) {
    Map<String, String> rest = new TreeMap<>();
    all.forEach(
        (key, value) -> {
          if (!value.equals(other.get(key))) {
            rest.put(key, value);
          }
        });
    return rest;
  }

  private void appendChainUpdate(
      String chain, List<String> rules, @Nullable List<String> before, StringBuilder text) {
    if (rules.equals(before)) {
      return;
    }
    String name = table + " " + chain;
    text.append("add chain ").append(name).append("\nflush chain ").append(name).append('\n');
    for (String rule : rules) {
      text.append("add rule ").append(name).append(' ').append(rule).append('\n');
    }
  }

  private void appendElementEdit(
      String verb, String set, Map<String, String> changed, StringBuilder text) {
    if (changed.isEmpty()) {
      return;
    }
    text.append(verb).append(" element ").append(table).append(' ').append(set);
    text.append(
        changed.entrySet().stream()
            .map(each -> verb.equals("add") ? element(each) : each.getKey())
            .collect(Collectors.joining(", ", " { ", " }\n")));
  }

  private static String element(Map.Entry<String, String> each) {
    return each.getValue().isEmpty() ? each.getKey() : each.getKey() + " : " + each.getValue();
  }
}
