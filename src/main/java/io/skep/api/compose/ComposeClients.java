package io.skep.api.compose;

import io.skep.access.Rights;
import io.skep.api.exec.NodeEngines;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.message.Headers;
import io.skep.api.proxy.EngineProxy;
import io.skep.model.Default;
import io.skep.state.ComposeStacks;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Intercepts the requests of Docker Compose that concern a stack. A Compose project with the name
 * of a stack is treated as that stack. Methods block.
 */
public record ComposeClients(NodeEngines engines, EngineProxy engine) {
  /** The {@code User-Agent} prefix of Compose 2 and later, as a plugin or standalone. */
  private static final String AGENT = "compose/";

  /** Compose 1's prefix. It is shown no tasks, because it reads labels by inspecting containers. */
  private static final String FIRST_AGENT = "docker-compose/";

  /** Whether the client is Compose 2 or later, and the swarm's defaults show it stacks. */
  static boolean isShownStacks(Headers headers, int defaults) {
    return isFrom(AGENT, headers, defaults);
  }

  private static boolean isFrom(String agent, Headers headers, int defaults) {
    return headers.value("User-Agent").orElse("").startsWith(agent)
        && Default.COMPOSE_COMMANDS.isIn(defaults);
  }

  /** Returns the response to an authorized request; empty to pass the request on. */
  public Optional<ApiResponse> answer(
      IncomingRequest request, RequestTarget sent, LiveView live, Supplier<Rights> rights)
      throws IOException {
    SwarmView view = live.current();
    Headers headers = request.head().headers();
    boolean isShown = isShownStacks(headers, view.defaults());
    if (!isShown && !isFrom(FIRST_AGENT, headers, view.defaults())) {
      return Optional.empty();
    }
    ComposeStacks stacks = new ComposeStacks(view);
    if (stacks.services().isEmpty()) {
      return Optional.empty();
    }
    if (isShown && sent.segments().equals(List.of("containers", "json"))) {
      return new ProjectList(engines, engine, stacks, rights.get()).answer(sent);
    }
    if (isShown && sent.segments().equals(List.of("events"))) {
      return new ProjectEvents(live, rights.get()).answer(sent);
    }
    return new ProjectChanges(engine, stacks, rights.get(), request, !isShown).refusal();
  }
}
