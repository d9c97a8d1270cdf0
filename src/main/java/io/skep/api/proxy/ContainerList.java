package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.model.UrlText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletionStage;

/**
 * Implements the {@code is-task} filter of the container list. The engine applies it only to tasks
 * of its own swarm mode, which Skep's tasks are not, so they are recognized by their label here.
 */
final class ContainerList implements Handler {
  private static final String FILTER = "is-task";
  private static final String TASK_ID_LABEL = "com.docker.swarm.task.id";

  private final EngineProxy engineProxy;

  ContainerList(EngineProxy engineProxy) {
    this.engineProxy = engineProxy;
  }

  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    Optional<Boolean> isTask = isTaskFilter(request);
    if (isTask.isEmpty()) {
      return RelayedRequests.send(engineProxy, request, request.rawQuery(), request.body())
          .thenApply(RelayedRequests::toResponse);
    }
    return RelayedRequests.send(engineProxy, request, unfilteredQuery(request), request.body())
        .thenApply(
            all ->
                all.head().status() == 200
                    ? ApiResponse.json(200, filter(all, isTask.get(), limit(request)))
                    : RelayedRequests.toResponse(all));
  }

  /** The filter's value; empty if it is missing or malformed, which the engine will reject. */
  private static Optional<Boolean> isTaskFilter(ApiRequest request) {
    List<String> values = request.filters(400).getOrDefault(FILTER, List.of()); // 400 if malformed
    return values.size() == 1 && values.getFirst().matches("true|false|1|0")
        ? Optional.of(values.getFirst().matches("true|1"))
        : Optional.empty();
  }

  private static int limit(ApiRequest request) {
    try {
      int limit = Integer.parseInt(request.query().text("limit"));
      return limit > 0 ? limit : Integer.MAX_VALUE;
    } catch (NumberFormatException none) {
      return Integer.MAX_VALUE;
    }
  }

  /**
   * Returns the query without {@code is-task} and {@code limit}, which applies after filtering.
   * Sets {@code all} in place of a limit, because a limit implies stopped containers too.
   */
  private static String unfilteredQuery(ApiRequest request) {
    StringJoiner query = new StringJoiner("&");
    if (limit(request) < Integer.MAX_VALUE) {
      query.add("all=1"); // first, because the engine reads only the first value
    }
    for (Map.Entry<String, List<String>> each : request.query().values().entrySet()) {
      String name = each.getKey();
      if (!List.of("filters", "limit").contains(name)) {
        each.getValue().forEach(value -> query.add(name + "=" + UrlText.encode(value)));
      }
    }
    ObjectNode otherFilters = JsonNodeFactory.instance.objectNode();
    request.filters(400).entrySet().stream()
        .filter(each -> !each.getKey().equals(FILTER))
        .forEach(
            each -> {
              ArrayNode values = otherFilters.putArray(each.getKey());
              each.getValue().forEach(values::add);
            });
    return query.add("filters=" + UrlText.encode(otherFilters.toString())).toString();
  }

  private static ArrayNode filter(EngineClient.Response all, boolean isTask, int limit) {
    ArrayNode matching = JsonNodeFactory.instance.arrayNode();
    try {
      for (JsonNode container : Json.tree(all.body())) {
        if (matching.size() < limit && container.path("Labels").has(TASK_ID_LABEL) == isTask) {
          matching.add(container);
        }
      }
    } catch (IOException malformed) {
      throw new ApiException(502, "the engine's answer is not JSON: " + malformed.getMessage());
    }
    return matching;
  }
}
