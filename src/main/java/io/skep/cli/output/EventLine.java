package io.skep.cli.output;

import com.fasterxml.jackson.databind.JsonNode;

/** Formats an event of the swarm's log as one line, with column widths that fit most values. */
public final class EventLine {
  private EventLine() {}

  /** Returns {@code INDEX TIME PRINCIPAL OBJECT CHANGE}. */
  public static String of(JsonNode event) {
    JsonNode summary = event.path("told"); // the event in words, for people
    return String.format(
            "%7s  %s  %s  %s  %s",
            event.path("index").asText(),
            TimeText.dateTime(event.path("time").asText()),
            Columns.padded(summary.path("by").asText(), 16),
            Columns.padded(summary.path("subject").asText(), 28),
            TimeText.localizeTimes(summary.path("what").asText()))
        .stripTrailing();
  }
}
