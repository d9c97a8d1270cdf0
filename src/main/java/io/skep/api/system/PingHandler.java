package io.skep.api.system;

import io.skep.api.gate.LocalNodeState;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.proxy.EngineFacts;
import io.skep.api.proxy.EngineProxy;
import io.skep.model.ClusterId;
import io.skep.model.Default;
import io.skep.model.SwarmHeader;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * {@code /_ping}: clients call it often to negotiate the API version, so it must be cheap. The
 * Docker Engine is asked at most once a second, and not waited for if it is slow.
 *
 * <p>After a start, it waits until the Skep daemon knows whether it is in a swarm. Test suites that
 * restart a daemon take the first successful ping as the sign that the node is back.
 */
record PingHandler(EngineProxy engineProxy, SwarmInfo swarm) implements Handler {
  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    return swarm
        .whenStateKnown()
        .thenCompose(known -> engineProxy.freshFacts())
        .thenApply(engineFacts -> respond(request, engineFacts));
  }

  /** Besides Docker's headers, sends the swarm's ID and the version of its default settings. */
  private ApiResponse respond(ApiRequest request, EngineFacts engineFacts) {
    ApiResponse response =
        ApiResponse.text(200, request.method().equals("HEAD") ? "" : "OK")
            .with("Cache-Control", "no-cache, no-store, must-revalidate")
            .with("Pragma", "no-cache")
            .with("Swarm", state())
            .with(Default.HEADER, Integer.toString(swarm.defaultsVersion()));
    Optional<ClusterId> id = swarm.swarmId();
    if (id.isPresent()) {
      response = response.with(SwarmHeader.NAME, id.get().value());
    }
    return engineFacts.builderVersion().isEmpty()
        ? response
        : response.with("Builder-Version", engineFacts.builderVersion());
  }

  private String state() {
    LocalNodeState state = swarm.state();
    if (state != LocalNodeState.ACTIVE) {
      return state.apiName();
    }
    return state.apiName() + (swarm.controlAvailable() ? "/manager" : "/worker");
  }
}
