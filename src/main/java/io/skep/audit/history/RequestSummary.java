package io.skep.audit.history;

import io.skep.entity.access.ContainerEntered;
import io.skep.entity.request.RequestServed;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.display.Masking;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Summarizes, for users, the API requests that nodes record in the audit log. */
final class RequestSummary {
  /** If a request is logged with more than this delay, its summary shows when it was made. */
  private static final Duration LATE = Duration.ofSeconds(5);

  private RequestSummary() {}

  static EventSummary of(String by, DisplayNames names, Meta meta, RequestServed it) {
    String node = names.node(new NodeId(it.node()));
    Long times = it.repeated();
    if (it.action().equals("lose")) {
      return new EventSummary(
          by,
          "node " + node,
          "",
          "could not keep the records of %s requests from %s on, as too many were waiting"
              .formatted(times, seconds(it.at())));
    }
    if (hasJoinedSince(names, it)) {
      return new EventSummary(
          by,
          "swarm",
          "asked to join",
          "on " + node + ", which joined after the request had ended");
    }
    List<String> parts = new ArrayList<>(it.details());
    parts.add("on " + node);
    if (times != null) {
      parts.add(times == 1 ? "1 time" : times + " times");
    }
    parts.addAll(outcome(meta, it.at(), it.action().equals("leave") ? null : it.status()));
    return new EventSummary(
        by,
        it.task().isEmpty() ? (it.kind() + " " + it.name()).strip() : task(it),
        it.status() == 0
            ? "asked to " + it.action()
            : it.status() >= 300 || it.details().contains(RequestServed.FAILED)
                ? "tried to " + it.action()
                : past(it.action()),
        String.join(", ", parts));
  }

  static EventSummary of(
      String by, DisplayNames names, Meta meta, ContainerEntered it, Masking masking) {
    List<String> parts = new ArrayList<>(Objects.requireNonNullElse(it.details(), List.of()));
    if (it.node() != null && it.at() != null) {
      parts.add("on " + names.node(new NodeId(it.node())));
      parts.addAll(outcome(meta, it.at(), it.status()));
    }
    String more = parts.isEmpty() ? "" : "  (" + String.join(", ", parts) + ")";
    String command =
        switch (it.action()) {
          case "exec", "run" -> masking.commandLine(it.command());
          case "kill" -> it.command().isEmpty() ? "KILL" : it.command().getFirst();
          default -> String.join(" ", masking.command(it.command()));
        };
    return new EventSummary(by, it.container(), it.action(), (command + more).strip());
  }

  /**
   * Whether a join that got a 503 succeeded later. A slow join responds with 503 and continues, but
   * a node that is already in a swarm responds with 503 too.
   */
  private static boolean hasJoinedSince(DisplayNames names, RequestServed it) {
    return it.action().equals("join")
        && it.status() == 503
        && names
            .view()
            .node(new NodeId(it.node()))
            .filter(node -> node.value().createdAt().isAfter(it.at()))
            .isPresent();
  }

  private static String task(RequestServed it) {
    return it.name().replace("." + it.task(), "") + " (" + DisplayNames.brief(it.task()) + ")";
  }

  private static List<String> outcome(Meta meta, Instant at, @Nullable Integer status) {
    List<String> parts = new ArrayList<>();
    if (meta.time().isAfter(at.plus(LATE))) {
      parts.add("at " + seconds(at));
    }
    if (status != null && (status == 0 || status >= 300)) {
      parts.add(
          status == 0 ? "outcome unknown" : status == 304 ? "nothing to do" : "status " + status);
    }
    return parts;
  }

  private static Instant seconds(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS);
  }

  /** Returns the past tense of an action, which may have several words. */
  static String past(String action) {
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
