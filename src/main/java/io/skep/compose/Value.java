package io.skep.compose;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.GoDuration;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A node in the JSON model of a Compose file, with its path for messages. It records which child
 * keys were read, so that the others can be reported as unsupported. A value of the wrong type is
 * reported as an error, and then reads as absent.
 */
final class Value {
  private static final int MAX_SHOWN_CHARS = 80;
  private static final Pattern DECIMAL =
      Pattern.compile("(\\d{1,19}(\\.\\d{0,19})?|\\.\\d{1,19})([eE]-?\\d)?");
  private static final Pattern SIZE =
      Pattern.compile("(\\d{1,19}(?:\\.\\d{0,19})?|\\.\\d{1,19}) ?(?:([kmgtp])i?)?b?");

  private final JsonNode json;
  private final String key;
  private final String path;
  private final Findings findings;
  private final Map<String, Value> readChildren = new LinkedHashMap<>();
  private boolean isHandled;

  Value(JsonNode model, Findings findings) {
    this(model, "", "", findings);
  }

  private Value(JsonNode json, String key, String path, Findings findings) {
    this.json = json;
    this.key = key;
    this.path = path;
    this.findings = findings;
  }

  String key() {
    return unescape(key);
  }

  boolean isSet() {
    return !json.isMissingNode() && !json.isNull();
  }

  boolean isMapping() {
    return json.isObject();
  }

  boolean isList() {
    return json.isArray();
  }

  /** Returns the keys of a mapping, without marking them as read. */
  List<String> keys() {
    return json.propertyStream().map(Map.Entry::getKey).toList();
  }

  boolean has(String name) {
    return json.has(name);
  }

  /** Whether a child list of NAME or NAME:ALIAS has the name. Does not mark the list as read. */
  boolean listContains(String list, String name) {
    return json.path(list)
        .valueStream()
        .anyMatch(item -> item.asText().split(":", 2)[0].equals(name));
  }

  Value get(String name) {
    expect(isMapping(), "a mapping, as docker compose config prints it");
    return readChildren.computeIfAbsent(
        name,
        _ -> new Value(json.path(name), name, path.isEmpty() ? name : path + "." + name, findings));
  }

  /** Returns the values of a mapping, sorted by key. */
  List<Value> entries() {
    expect(isMapping(), "a mapping, as docker compose config prints it");
    return json.propertyStream().map(Map.Entry::getKey).sorted().map(this::get).toList();
  }

  List<Value> items() {
    if (!expect(isList(), "a list, as docker compose config prints it")) {
      return List.of();
    }
    return IntStream.range(0, json.size())
        .mapToObj(
            i ->
                readChildren.computeIfAbsent(
                    "[" + i + "]", index -> new Value(json.path(i), index, path + index, findings)))
        .toList();
  }

  /** Returns this value if set, else its synonym. Reports an error if the two disagree. */
  Value or(Value synonym, Function<Value, Long> parser) {
    if (isSet() && synonym.isSet() && !parser.apply(this).equals(parser.apply(synonym))) {
      synonym.refuse("the same as " + path + ", or only one of the two");
    }
    return isSet() ? this : synonym;
  }

  <T> @Nullable T ifSet(Function<Value, T> reader) {
    return isSet() ? reader.apply(this) : null;
  }

  /** Returns the text; empty if there is none. */
  String text() {
    return expect(json.isValueNode(), "a string") ? unescape(json.asText()) : "";
  }

  String textOr(String otherwise) {
    return text().isEmpty() ? otherwise : text();
  }

  @Nullable String textOrNull() {
    return text().isEmpty() ? null : text();
  }

  String requiredText(String expected) {
    if (text().isEmpty()) {
      refuse(expected);
    }
    return text();
  }

  @Nullable String oneOf(String... choices) {
    if (!text().isEmpty() && !List.of(choices).contains(text().toLowerCase(Locale.ROOT))) {
      refuse("one of " + String.join(", ", choices));
    }
    return text().isEmpty() ? null : text().toLowerCase(Locale.ROOT);
  }

  List<String> texts() {
    return items().stream().map(Value::text).toList();
  }

  Map<String, String> mapping() {
    Map<String, String> mapping = new TreeMap<>();
    entries().forEach(entry -> mapping.put(entry.key(), entry.text()));
    return mapping;
  }

  boolean flag() {
    return expect(json.asText().matches("true|false"), "true or false") && json.asBoolean();
  }

  long nonNegative() {
    return number(0, Long.MAX_VALUE);
  }

  long number(long min, long max) {
    String expected = "a whole number from " + min + (max == Long.MAX_VALUE ? " on" : " to " + max);
    try {
      long number = isSet() ? Long.parseLong(json.asText()) : 0;
      return expect(number >= min && number <= max, expected) ? number : 0;
    } catch (NumberFormatException e) {
      refuse(expected);
      return 0;
    }
  }

  BigDecimal decimal(long max) {
    String text = json.asText();
    boolean valid =
        DECIMAL.matcher(text).matches() && new BigDecimal(text).doubleValue() <= (double) max;
    return expect(valid, "a number from 0 to " + max) ? new BigDecimal(text) : BigDecimal.ZERO;
  }

  long durationNanos() {
    Optional<Duration> duration =
        GoDuration.parse(json.asText().equals("0") ? "0s" : json.asText());
    expect(duration.isPresent(), "a duration such as 30s or 1m30s");
    return duration.orElse(Duration.ZERO).toNanos();
  }

  long bytes() {
    return bytes(json.asText());
  }

  /** Parses a size that is part of this value. As in Docker, units are powers of 1,024. */
  long bytes(String text) {
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    if (!expect(size.matches(), "a size such as 64m or 1g")) {
      return 0;
    }
    int power = size.group(2) == null ? 0 : "kmgtp".indexOf(size.group(2)) + 1;
    double bytes = Math.scalb(Double.parseDouble(size.group(1)), 10 * power);
    return expect(bytes < 0x1p63, "a size below 8 EiB") ? (long) bytes : 0;
  }

  /** Parses file permissions, which Docker's tools print as a number or as octal text. */
  long fileMode() {
    return json.isTextual() ? fileMode(json.asText()) : number(0, 0xffff_ffffL);
  }

  long fileMode(String octal) {
    return expect(octal.matches("(0o)?[0-7]{1,10}"), "an octal mode such as 0440")
        ? Long.parseLong(octal.replace("o", ""), 8)
        : 0;
  }

  void refuse(String expected) {
    refuse(describe(), expected);
  }

  void refuse(String found, String expected) {
    markHandled();
    findings.refuse(path, found + " (expected: " + expected + ")");
  }

  /** Reports an error for a known difference from Compose, with its remedy. */
  void refuse(String expected, KnownDifference reason) {
    refuse(expected + "; " + reason.text());
  }

  /** Reports that this value causes a known difference from Compose. */
  void report(KnownDifference difference) {
    switch (difference.verdict()) {
      case REFUSED -> refuse("no " + key(), difference);
      case IGNORED -> ignore(difference.text());
      case HARMLESS -> ignoreHarmless(difference.text());
      case WARNED -> warn(difference.text());
      case SILENT -> markHandled();
    }
  }

  /** Warns of a change in behaviour. Leave the path out of the text: equal texts are grouped. */
  void warn(String text) {
    findings.warn(path, text);
  }

  /** Like {@link #warn}, for a finding that does not change behaviour; it is shown last. */
  void warnHarmless(String text) {
    findings.warnHarmless(path, text);
  }

  /** Warns that this value has no effect, if there is one. */
  void ignore(String reason) {
    ignore(reason, this::warn);
  }

  /** Like {@link #ignore}, for a value without which the service behaves the same. */
  void ignoreHarmless(String reason) {
    ignore(reason, this::warnHarmless);
  }

  private void ignore(String reason, Consumer<String> report) {
    markHandled();
    if (isSet()) {
      report.accept((isMapping() ? "" : describe() + " is ") + "ignored: " + reason);
    }
  }

  /** Prevents the keys below this value from being reported as unread. */
  void markHandled() {
    isHandled = true;
  }

  void skipUnusedMapping() {
    expect(isMapping(), "a mapping");
    markHandled();
  }

  /** Whether the value is absent, null, false or empty. */
  boolean isBlank() {
    return json.isContainerNode() ? json.isEmpty() : !isSet() || json.asText().matches("|false");
  }

  /** Visits each key that was never read, along with the sibling keys that were. */
  void forEachUnread(BiConsumer<Value, Set<String>> visitor) {
    if (isHandled) {
      return;
    }
    readChildren.values().forEach(value -> value.forEachUnread(visitor));
    Set<String> known = new TreeSet<>(readChildren.keySet());
    json.propertyStream()
        .map(Map.Entry::getKey)
        .filter(name -> !known.contains(name) && !name.startsWith("x-"))
        .forEach(name -> visitor.accept(get(name), known));
  }

  private boolean expect(boolean valid, String expected) {
    if (isSet() && !valid && !isHandled) {
      refuse(expected);
    }
    return isSet() && valid;
  }

  /** Formats the value for an error. Errors are stored, so likely passwords are hidden. */
  private String describe() {
    if (!isSet()) {
      return "missing";
    }
    boolean nested = isMapping() || json.valueStream().anyMatch(JsonNode::isContainerNode);
    if (nested
        || (!json.toString().equals("[]")
            && path.matches("(?s).*\\.(environment|content|command|entrypoint|test)\\b.*"))) {
      return isMapping() ? "a mapping" : isList() ? "a list" : "a single value";
    }
    String text = json.toString();
    return text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "..." : text;
  }

  /** Unescapes dollar signs, which Compose doubles so that its output can be parsed again. */
  private static String unescape(String text) {
    return text.replace("$$", "$");
  }
}
