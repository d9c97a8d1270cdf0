package io.skep.api.proxy;

import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import java.util.concurrent.CompletionStage;

/** Forwards volume requests unchanged to the local engine, at the client's API version. */
public record LocalVolumeRequests(EngineProxy engineProxy) {

  public CompletionStage<ApiResponse> forward(ApiRequest request) {
    return RelayedRequests.send(engineProxy, request, request.rawQuery(), request.body())
        .thenApply(RelayedRequests::toResponse);
  }
}
