package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.Ending;
import io.skep.model.spec.Ending.Kind;
import io.skep.model.spec.Signals;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds out why a container ended. The engine does not record this, and the exit code does not show
 * it: a program that handles SIGTERM may exit with 0, and any program may exit with 137.
 *
 * <p>An engine recreates its {@code bridge} network at each start, after cleaning up the containers
 * of its previous run. So a container that ended before that network was created was stopped along
 * with the engine. The same holds, regardless of the clock, if the engine has no start or die event
 * for the container and has not dropped any events. Stops by a user are found in the engine's last
 * 256 events. Otherwise the container counts as having exited on its own.
 */
final class ExitCauseDetector {
  private static final int SIGKILL = Signals.SIGKILL;
  private static final Set<Integer> TERMINATING_SIGNALS = Set.of(2, 3, SIGKILL, 15);

  /** A process killed by a signal exits with this number plus the signal's number. */
  private static final int SIGNAL_EXIT_CODE_BASE = 128;

  private final EngineApi api;
  private final PastEvents pastEvents;
  private final InstantSource clock;

  ExitCauseDetector(EngineApi api) {
    this(api, InstantSource.system());
  }

  ExitCauseDetector(EngineApi api, InstantSource clock) {
    this.api = api;
    this.pastEvents = new PastEvents(api);
    this.clock = clock;
  }

  /** Returns why an inspected container ended; empty if its program exited on its own. */
  Optional<Ending> detect(JsonNode container) {
    Instant finishedAt = Instant.parse(container.at("/State/FinishedAt").asText());
    String id = container.path("Id").asText();
    Optional<Ending> stoppedWithEngine =
        Optional.of(Ending.of(Kind.ENGINE_STOPPED).withTime(finishedAt));
    List<JsonNode> recent = eventsOfLastRun(pastEvents.forContainer(id, clock.instant()), id);
    if (!hasAction(recent, "start") && isBeforeEngineStart(finishedAt)) {
      return stoppedWithEngine;
    }
    if (hasAction(recent, "die")) {
      return detect(container, recent, finishedAt);
    }
    // Read all events, because a clock that was set back makes some lie in the future.
    List<JsonNode> all = pastEvents.all();
    List<JsonNode> events = eventsOfLastRun(all, id);
    boolean ranBeforeEngineRestart =
        all.size() < PastEvents.MAX_EVENTS
            && !hasAction(events, "start")
            && !hasAction(events, "die");
    return ranBeforeEngineRestart && !hasLiveRestore()
        ? stoppedWithEngine
        : detect(container, events, finishedAt);
  }

  private static Optional<Ending> detect(
      JsonNode container, List<JsonNode> events, Instant finishedAt) {
    return endedByClient(container, events)
        .or(() -> endedByOomKiller(container, events))
        .map(it -> it.withTime(finishedAt));
  }

  /** Detects a stop or kill by a client. Checks signals first, as the stop event may come late. */
  private static Optional<Ending> endedByClient(JsonNode container, List<JsonNode> events) {
    int stopSignal = Signals.number(container.at("/Config/StopSignal").asText());
    int exitCode = container.at("/State/ExitCode").asInt();
    for (JsonNode event : events) {
      int signal = event.at("/Actor/Attributes/signal").asInt(-1);
      if (signal != SIGKILL
          && signal > 0
          && (TERMINATING_SIGNALS.contains(signal) || signal == stopSignal)) {
        return Optional.of(new Ending(Kind.STOPPED, signal, null));
      }
      if (signal == SIGKILL || (signal > 0 && exitCode == SIGNAL_EXIT_CODE_BASE + signal)) {
        return Optional.of(new Ending(Kind.KILLED, signal, null));
      }
    }
    return hasAction(events, "stop") ? Optional.of(Ending.of(Kind.STOPPED)) : Optional.empty();
  }

  /** Detects an OOM kill. {@code OOMKilled} stays unset if the engine learns of it too late. */
  private static Optional<Ending> endedByOomKiller(JsonNode container, List<JsonNode> events) {
    boolean killed =
        container.at("/State/ExitCode").asInt() != 0
            && (container.at("/State/OOMKilled").asBoolean()
                || hasAction(events, "oom")
                || OomRecords.wasKilled(container.path("Id").asText())); // systemd's journal
    long limit = container.at("/HostConfig/Memory").asLong();
    return killed
        ? Optional.of(new Ending(Kind.OUT_OF_MEMORY, null, limit > 0 ? limit : null))
        : Optional.empty();
  }

  private static boolean hasAction(List<JsonNode> events, String action) {
    return events.stream().anyMatch(event -> action.equals(event.path("Action").asText()));
  }

  private static List<JsonNode> eventsOfLastRun(List<JsonNode> events, String id) {
    List<JsonNode> run = new ArrayList<>();
    for (JsonNode event : events) {
      if (id.equals(event.at("/Actor/ID").asText())) {
        if ("start".equals(event.path("Action").asText())) {
          run.clear();
        }
        run.add(event);
      }
    }
    return run;
  }

  /** Whether the time precedes the engine's start; false if the clock was set back before that. */
  private boolean isBeforeEngineStart(Instant finishedAt) {
    return api.find("/networks/bridge")
        .map(bridge -> Instant.parse(bridge.path("Created").asText()))
        .filter(started -> finishedAt.isBefore(started) && !started.isAfter(clock.instant()))
        .isPresent();
  }

  private boolean hasLiveRestore() {
    return api.get("/info", QueryString.NONE).path("LiveRestoreEnabled").asBoolean();
  }
}
