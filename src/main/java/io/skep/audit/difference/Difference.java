package io.skep.audit.difference;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.display.PlainText;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A setting, or an entry of a list, that differs between two specs.
 *
 * @param field the display name, such as {@code env} or {@code mount /data source}
 * @param key the name of a variable, label or option; otherwise empty
 * @param from the complete old value, and {@code to} the new one; null if there is none
 * @param masked whether credentials in the values are masked
 * @param text a one-line description, with long values shortened
 */
public record Difference(
    String field,
    String key,
    How how,
    @Nullable String from,
    @Nullable String to,
    boolean masked,
    String text) {
  private static final int MAX_IN_SUMMARY = 100;

  public enum How {
    ADDED,
    REMOVED,
    CHANGED,
    REORDERED
  }

  /** Escapes control characters in the text. */
  public Difference {
    text = PlainText.line(text);
  }

  /** Returns a change whose values need neither shortening nor masking. */
  public static Difference of(String field, String from, String to) {
    return new Difference(
        field, "", How.CHANGED, from, to, false, field + " " + from + " -> " + to);
  }

  /** Returns one line: {@code image shop:1 -> shop:2, env TIMEOUT 30 -> 3}. */
  public static String summary(List<Difference> all) {
    return all.isEmpty()
        ? "no change"
        : all.stream().limit(MAX_IN_SUMMARY).map(Difference::text).collect(Collectors.joining(", "))
            + (all.size() > MAX_IN_SUMMARY
                ? ", and " + (all.size() - MAX_IN_SUMMARY) + " more"
                : "");
  }

  /** Returns the field {@code differences} of the API. */
  public static ArrayNode json(List<Difference> all) {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    for (Difference each : all) {
      ObjectNode json = array.addObject().put("field", each.field());
      if (!each.key().isEmpty()) {
        json.put("key", each.key());
      }
      json.put("how", each.how().name().toLowerCase(Locale.ROOT));
      if (each.from() != null) {
        json.put("from", each.from());
      }
      if (each.to() != null) {
        json.put("to", each.to());
      }
      json.put("masked", each.masked()).put("text", each.text());
    }
    return array;
  }
}
