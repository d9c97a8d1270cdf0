package io.skep.audit.trail;

import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.EventSummary;
import io.skep.journal.EventNames;
import io.skep.model.EntityKind;
import io.skep.model.Principal;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;

/**
 * An event as a row of the audit trail in Cassandra; {@code trail.cql} describes the columns.
 * {@code request} is the ID of the request that caused the event; empty if no longer known.
 */
record TrailRow(
    long index,
    Instant time,
    String kind,
    String id,
    String name,
    String principal,
    String request,
    String type,
    String summary,
    String event) {
  /** Matches the end of a client's principal: the ID of the manager that it was connected to. */
  private static final String MANAGER_SUFFIX = "@[0-9a-z]{25}$";

  /** Cassandra rejects a row of several megabytes, which would block the trail permanently. */
  private static final int MAX_EVENT_CHARS = 1_000_000;

  private static final int MAX_SUMMARY_CHARS = 100_000;

  /** Cassandra does not index longer texts. */
  private static final int MAX_NAME_CHARS = 1_000;

  /** Truncates values that are too long for Cassandra; the event log has them in full. */
  TrailRow {
    name = truncate(name, MAX_NAME_CHARS);
    summary = truncate(summary, MAX_SUMMARY_CHARS);
    if (event.length() > MAX_EVENT_CHARS) {
      event = "{\"omittedCharacters\":" + event.length() + "}";
    }
  }

  /** Creates the row of an event, given the swarm's state before the event. */
  static TrailRow of(SwarmView before, LoggedEvent logged, String request) {
    EventSummary summary = EventSummary.of(before, logged);
    return new TrailRow(
        logged.index(),
        logged.recorded().meta().time(),
        logged.kind().toString(),
        logged.id(),
        name(summary.subject(), logged),
        principal(logged.recorded().meta().principal()),
        request,
        EventNames.of(logged.recorded().event()),
        summary.sentence(),
        EventJson.of(logged).toString());
  }

  private static String truncate(String text, int maxChars) {
    if (text.length() <= maxChars) {
      return text;
    }
    // Half of a surrogate pair cannot be encoded.
    int end = Character.isHighSurrogate(text.charAt(maxChars - 4)) ? maxChars - 4 : maxChars - 3;
    return text.substring(0, end) + "...";
  }

  /** Returns the same text for a client, whichever manager it is connected to. */
  private static String principal(Principal principal) {
    String text = principal.toString();
    return principal.isClient() ? text.replaceFirst(MANAGER_SUFFIX, "") : text;
  }

  /**
   * Strips the kind and ID from a subject such as {@code node h1} or {@code web.1 (xc1d29e)}. The
   * subject of a refused command is the command's target.
   */
  private static String name(String subject, LoggedEvent logged) {
    boolean hasKind =
        logged.kind() == EntityKind.REFUSAL || subject.startsWith(logged.kind() + " ");
    String name = hasKind ? subject.substring(subject.indexOf(' ') + 1) : subject;
    return name.replace(" (" + DisplayNames.shortId(logged.id()) + ")", "");
  }
}
