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
final class Endings {
  private static final int SIGKILL = Signals.KILL;
  private static final Set<Integer> DEADLY = Set.of(2, 3, SIGKILL, 15);

  /** A process killed by a signal exits with this number plus the signal's number. */
  private static final int SIGNALLED = 128;

  private final EngineApi api;
  private final PastEvents past;
  private final InstantSource clock;

  Endings(EngineApi api) {
    this(api, InstantSource.system());
  }

  Endings(EngineApi api, InstantSource clock) {
    this.api = api;
    this.past = new PastEvents(api);
    this.clock = clock;
  }

  /** Returns why an inspected container ended; empty if its program exited on its own. */
  Optional<Ending> of(JsonNode container) {
    Instant ended = Instant.parse(container.at("/State/FinishedAt").asText());
    String id = container.path("Id").asText();
    Optional<Ending> withEngine = Optional.of(Ending.of(Kind.ENGINE_STOPPED).at(ended));
    List<JsonNode> recent = ofLastRun(past.of(id, clock.instant()), id);
    if (!has(recent, "start") && isBeforeEngineStart(ended)) {
      return withEngine;
    }
    if (has(recent, "die")) {
      return of(container, recent, ended);
    }
    // Read all events, because a clock that was set back makes some lie in the future.
    List<JsonNode> all = past.all();
    List<JsonNode> events = ofLastRun(all, id);
    boolean isOfEarlierEngine =
        all.size() < PastEvents.KEPT && !has(events, "start") && !has(events, "die");
    return isOfEarlierEngine && !keepsContainersRunning()
        ? withEngine
        : of(container, events, ended);
  }

  private static Optional<Ending> of(JsonNode container, List<JsonNode> events, Instant ended) {
    return byClient(container, events)
        .or(() -> byKernel(container, events))
        .map(it -> it.at(ended));
  }

  /** Detects a stop or kill by a client. Checks signals first, as the stop event may come late. */
  private static Optional<Ending> byClient(JsonNode container, List<JsonNode> events) {
    int stopSignal = Signals.number(container.at("/Config/StopSignal").asText());
    int code = container.at("/State/ExitCode").asInt();
    for (JsonNode event : events) {
      int sent = event.at("/Actor/Attributes/signal").asInt(-1);
      if (sent != SIGKILL && sent > 0 && (DEADLY.contains(sent) || sent == stopSignal)) {
        return Optional.of(new Ending(Kind.STOPPED, sent, null));
      }
      if (sent == SIGKILL || (sent > 0 && code == SIGNALLED + sent)) {
        return Optional.of(new Ending(Kind.KILLED, sent, null));
      }
    }
    return has(events, "stop") ? Optional.of(Ending.of(Kind.STOPPED)) : Optional.empty();
  }

  /** Detects an OOM kill. {@code OOMKilled} stays unset if the engine learns of it too late. */
  private static Optional<Ending> byKernel(JsonNode container, List<JsonNode> events) {
    boolean killed =
        container.at("/State/ExitCode").asInt() != 0
            && (container.at("/State/OOMKilled").asBoolean()
                || has(events, "oom")
                || OomRecords.has(container.path("Id").asText()));
    long limit = container.at("/HostConfig/Memory").asLong();
    return killed
        ? Optional.of(new Ending(Kind.OUT_OF_MEMORY, null, limit > 0 ? limit : null))
        : Optional.empty();
  }

  private static boolean has(List<JsonNode> events, String action) {
    return events.stream().anyMatch(event -> action.equals(event.path("Action").asText()));
  }

  /** Returns the events of a container since it last started. */
  private static List<JsonNode> ofLastRun(List<JsonNode> events, String id) {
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

  /** Whether the time precedes the engine's start; false if the clock is now before that start. */
  private boolean isBeforeEngineStart(Instant ended) {
    return api.find("/networks/bridge")
        .map(bridge -> Instant.parse(bridge.path("Created").asText()))
        .filter(started -> ended.isBefore(started) && !started.isAfter(clock.instant()))
        .isPresent();
  }

  private boolean keepsContainersRunning() {
    return api.get("/info", QueryString.NONE).path("LiveRestoreEnabled").asBoolean();
  }
}
