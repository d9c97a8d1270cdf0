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
 * of a stack is treated as that stack, unless an upgraded swarm keeps the default behavior of an
 * older release (see {@code defaultsVersion}). Methods block.
 */
public record ComposeClients(NodeEngines engines, EngineProxy engine) {
  /** The {@code User-Agent} prefix of Compose 2 and later, as a plugin or standalone. */
  private static final String USER_AGENT_PREFIX = "compose/";

  /** Compose 1 is shown no tasks, because it reads labels by inspecting containers. */
  private static final String V1_USER_AGENT_PREFIX = "docker-compose/";

  /** Whether the client is Compose 2 or later, and the swarm shows stacks to Compose. */
  static boolean isComposeSeeingStacks(Headers headers, int defaultsVersion) {
    return isFrom(USER_AGENT_PREFIX, headers, defaultsVersion);
  }

  private static boolean isFrom(String userAgentPrefix, Headers headers, int defaultsVersion) {
    return headers.value("User-Agent").orElse("").startsWith(userAgentPrefix)
        // Whether the swarm has adopted the default that treats projects as stacks.
        && Default.COMPOSE_COMMANDS.isAdoptedIn(defaultsVersion);
  }

  /** Returns the response to an authorized request; empty to pass the request on. */
  public Optional<ApiResponse> intercept(
      IncomingRequest request,
      RequestTarget targetBeforeRewrite,
      LiveView live,
      Supplier<Rights> rights)
      throws IOException {
    SwarmView view = live.current();
    Headers headers = request.head().headers();
    boolean seesStacks = isComposeSeeingStacks(headers, view.defaultsVersion());
    if (!seesStacks && !isFrom(V1_USER_AGENT_PREFIX, headers, view.defaultsVersion())) {
      return Optional.empty();
    }
    ComposeStacks stacks = new ComposeStacks(view);
    if (stacks.services().isEmpty()) {
      return Optional.empty();
    }
    if (seesStacks && targetBeforeRewrite.segments().equals(List.of("containers", "json"))) {
      return new ProjectList(engines, engine, stacks, rights.get()).respond(targetBeforeRewrite);
    }
    if (seesStacks && targetBeforeRewrite.segments().equals(List.of("events"))) {
      return new ProjectEvents(live, rights.get()).respond(targetBeforeRewrite);
    }
    return new StackChangeGuard(engine, stacks, rights.get(), request, !seesStacks).refusal();
  }
}
