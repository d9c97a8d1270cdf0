package io.skep.cli.output;

import com.fasterxml.jackson.databind.JsonNode;

/** Formats an event of the swarm's log as one line, with column widths that fit most values. */
public final class EventLine {
  private EventLine() {}

  /** Returns {@code INDEX TIME PRINCIPAL OBJECT CHANGE}. */
  public static String of(JsonNode event) {
    JsonNode told = event.path("told");
    return String.format(
            "%7s  %s  %s  %s  %s",
            event.path("index").asText(),
            Moment.whole(event.path("time").asText()),
            Columns.padded(told.path("by").asText(), 16),
            Columns.padded(told.path("subject").asText(), 28),
            Moment.inSentence(told.path("what").asText()))
        .stripTrailing();
  }
}
