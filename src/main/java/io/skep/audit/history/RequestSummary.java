package io.skep.audit.history;

import io.skep.entity.access.ContainerEntered;
import io.skep.entity.request.RequestServed;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.display.SecretMasking;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Summarizes the API requests in the audit log for users. Status 0 means no response. */
final class RequestSummary {
  /** If a request is logged with more than this delay, its summary shows when it was made. */
  private static final Duration LATE_THRESHOLD = Duration.ofSeconds(5);

  private RequestSummary() {}

  static EventSummary of(String actor, DisplayNames names, Meta meta, RequestServed event) {
    String node = names.node(new NodeId(event.node()));
    Long times = event.repeated();
    if (event.action().equals("lose")) { // the node dropped records from its full queue
      return new EventSummary(
          actor,
          "node " + node,
          "",
          "could not keep the records of %s requests from %s on, as too many were waiting"
              .formatted(times, wholeSeconds(event.at())));
    }
    if (hasJoinedSince(names, event)) {
      return new EventSummary(
          actor,
          "swarm",
          "asked to join",
          "on " + node + ", which joined after the request had ended");
    }
    List<String> parts = new ArrayList<>(event.details());
    parts.add("on " + node);
    if (times != null) {
      parts.add(times == 1 ? "1 time" : times + " times");
    }
    parts.addAll(outcome(meta, event.at(), event.action().equals("leave") ? null : event.status()));
    return new EventSummary(
        actor,
        event.task().isEmpty() ? (event.kind() + " " + event.name()).strip() : taskLabel(event),
        event.status() == 0
            ? "asked to " + event.action()
            : event.status() >= 300 || event.details().contains(RequestServed.FAILED)
                ? "tried to " + event.action()
                : pastTense(event.action()),
        String.join(", ", parts));
  }

  static EventSummary of(
      String actor, DisplayNames names, Meta meta, ContainerEntered event, SecretMasking masking) {
    List<String> parts = new ArrayList<>(Objects.requireNonNullElse(event.details(), List.of()));
    if (event.node() != null && event.at() != null) {
      parts.add("on " + names.node(new NodeId(event.node())));
      parts.addAll(outcome(meta, event.at(), event.status()));
    }
    String suffix = parts.isEmpty() ? "" : "  (" + String.join(", ", parts) + ")";
    String command =
        switch (event.action()) {
          case "exec", "run" -> masking.maskCommandLine(event.command());
          case "kill" -> event.command().isEmpty() ? "KILL" : event.command().getFirst();
          default -> String.join(" ", masking.maskCommand(event.command()));
        };
    return new EventSummary(actor, event.container(), event.action(), (command + suffix).strip());
  }

  /**
   * Whether a join that got a 503 succeeded later. A slow join responds with 503 and continues, but
   * a node that is already in a swarm responds with 503 too.
   */
  private static boolean hasJoinedSince(DisplayNames names, RequestServed event) {
    return event.action().equals("join")
        && event.status() == 503
        && names
            .view()
            .node(new NodeId(event.node()))
            .filter(node -> node.value().createdAt().isAfter(event.at()))
            .isPresent();
  }

  /** Returns the task's name with a short ID in place of the full one, as in "web.1 (ID)". */
  private static String taskLabel(RequestServed event) {
    return event.name().replace("." + event.task(), "")
        + " ("
        + DisplayNames.shortId(event.task())
        + ")";
  }

  private static List<String> outcome(Meta meta, Instant at, @Nullable Integer status) {
    List<String> parts = new ArrayList<>();
    if (meta.time().isAfter(at.plus(LATE_THRESHOLD))) {
      parts.add("at " + wholeSeconds(at));
    }
    if (status != null && (status == 0 || status >= 300)) {
      parts.add(
          status == 0 ? "outcome unknown" : status == 304 ? "nothing to do" : "status " + status);
    }
    return parts;
  }

  private static Instant wholeSeconds(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS);
  }

  static String pastTense(String action) {
    String verb = action.split(" ", 2)[0];
    String past =
        switch (verb) {
          case "stop", "tag", "commit" -> verb + verb.charAt(verb.length() - 1) + "ed";
          case "build" -> "built";
          case "leave" -> "left";
          case "read", "exec" -> verb;
          case "send" -> "sent";
          case "take" -> "created";
          case "copy" -> "copied";
          default -> verb + (verb.endsWith("e") ? "d" : "ed");
        };
    return past + action.substring(verb.length());
  }
}
